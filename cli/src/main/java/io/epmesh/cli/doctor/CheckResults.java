package io.epmesh.cli.doctor;

import java.util.ArrayList;
import java.util.List;

/// Collects the results of one run, in order. The methods that make a result also return it. Not
/// thread-safe.
final class CheckResults {
    private final List<CheckResult> found = new ArrayList<>();

    CheckResult ok(String step, String text) {
        return add(new CheckResult(step, true, text, ""));
    }

    CheckResult wrong(String step, String text, String advice) {
        return add(new CheckResult(step, false, text, advice));
    }

    /// Records a result before all others, because it may be their cause.
    void first(CheckResult result) {
        found.addFirst(result);
    }

    /// Records something that works, but could be better.
    CheckResult note(String step, String text, String advice) {
        return add(new CheckResult(step, true, text, advice));
    }

    /// Records a step that cannot be checked from here, which is no mistake.
    CheckResult skipped(String step, String text, String advice) {
        return add(new CheckResult(step, true, false, text, advice));
    }

    /// Records a check that should have been possible.
    CheckResult failed(String step, String text, String advice) {
        return add(new CheckResult(step, false, false, text, advice));
    }

    /// Runs a check up to its first question that gets no answer.
    void attempt(String step, Runnable check) {
        try {
            check.run();
        } catch (QueryException e) {
            failed(
                    step,
                    "not checked: " + e.getMessage(),
                    "try again; if that fails too, check the peer's log");
        }
    }

    /// Turns a recorded mistake into a note, because a later step has shown that it works.
    void excuse(CheckResult mistake, String advice) {
        found.set(
                found.indexOf(mistake),
                new CheckResult(mistake.step(), true, mistake.text(), advice));
    }

    private CheckResult add(CheckResult result) {
        found.add(result);
        return result;
    }

    List<CheckResult> all() {
        return List.copyOf(found);
    }
}

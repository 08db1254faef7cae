package io.epmesh.cli.doctor;

import java.util.ArrayList;
import java.util.List;

/// Collects the results of one run, in order. Not thread-safe.
final class CheckResults {
    private final List<CheckResult> found = new ArrayList<>();

    void ok(String step, String text) {
        found.add(new CheckResult(step, true, text, ""));
    }

    void wrong(String step, String text, String advice) {
        found.add(new CheckResult(step, false, text, advice));
    }

    /// Records a result before all others, because it may be their cause.
    void first(CheckResult result) {
        found.addFirst(result);
    }

    /// Records something that works, but could be better.
    void note(String step, String text, String advice) {
        found.add(new CheckResult(step, true, text, advice));
    }

    /// Records a step that cannot be checked from here, which is no mistake.
    void skipped(String step, String text, String advice) {
        found.add(new CheckResult(step, true, false, text, advice));
    }

    /// Records a check that should have been possible.
    void failed(String step, String text, String advice) {
        found.add(new CheckResult(step, false, false, text, advice));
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

    /// Turns the mistake of a step into a note, because a later step has shown that it works.
    void excuse(String step, String advice) {
        found.replaceAll(
                it -> it.step().equals(step) ? new CheckResult(step, true, it.text(), advice) : it);
    }

    List<CheckResult> all() {
        return List.copyOf(found);
    }
}

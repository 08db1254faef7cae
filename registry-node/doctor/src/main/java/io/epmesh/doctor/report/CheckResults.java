package io.epmesh.doctor.report;

import io.epmesh.api.report.Words;
import io.epmesh.doctor.inspection.QueryException;
import io.epmesh.names.PeerEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Collects the results of one run, in order. A recorded result is final. Not thread-safe.
public final class CheckResults {
    private final List<CheckResult> found = new ArrayList<>();

    public void ok(String step, String text) {
        add(CheckResult.ok(step, text));
    }

    public void wrong(String step, String text, String advice) {
        add(CheckResult.wrong(step, text, advice));
    }

    /// Records that another peer does not answer, under the step `peer HOST`.
    public void silent(PeerEntry peer, String step, String text, String advice) {
        CheckResult.Group group =
                peer.state() == PeerEntry.State.ORPHANED
                        ? CheckResult.Group.DEAD_PEER
                        : CheckResult.Group.NONE;
        add(new CheckResult(step, false, true, text, advice, group));
    }

    /// Records something that works, but could be better.
    public void note(String step, String text, String advice) {
        add(new CheckResult(step, true, text, advice));
    }

    /// Reports the first [Words#MAX_LISTED] items, and notes how many others there are.
    ///
    /// @param what the items in the plural, as in "further WHAT: 3"
    /// @param advice where to find the others
    public <T> void reportFirst(
            List<T> items, Consumer<T> report, String step, String what, String advice) {
        items.stream().limit(Words.MAX_LISTED).forEach(report);
        if (items.size() > Words.MAX_LISTED) {
            note(step, "further " + what + ": " + (items.size() - Words.MAX_LISTED), advice);
        }
    }

    /// Records something that works, but could be safer.
    public void hardening(String step, String text, String advice) {
        add(new CheckResult(step, true, true, text, advice, CheckResult.Group.HARDENING));
    }

    /// Records a step that cannot be checked from here. This does not fail the command.
    public void skipped(String step, String text, String advice) {
        add(new CheckResult(step, true, false, text, advice));
    }

    /// Records a step that unexpectedly could not be checked. This fails the command.
    public void failed(String step, String text, String advice) {
        add(CheckResult.failed(step, text, advice));
    }

    /// Runs a check. If one of its requests gets no answer, the check ends and is recorded as
    /// failed.
    public void attempt(String step, Runnable check) {
        try {
            check.run();
        } catch (QueryException e) {
            unanswered(step, e);
        }
    }

    public void unanswered(String step, QueryException e) {
        failed(
                step,
                "not checked: " + e.getMessage(),
                "try again; if that fails too, check the peer's log");
    }

    public void add(CheckResult result) {
        found.add(result);
    }

    public List<CheckResult> all() {
        return List.copyOf(found);
    }
}

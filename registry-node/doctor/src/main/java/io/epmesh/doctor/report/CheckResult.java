package io.epmesh.doctor.report;

/// The result of one step of a check: passed, failed, or not checked.
///
/// @param step what was checked, in a word or two
/// @param isOk false makes the command fail: the step found a problem, or unexpectedly could not
///   run
/// @param isChecked false if the step was skipped or could not run
/// @param text what was found, or why the step did not run, as a clause
/// @param advice what to fix or improve; empty if there is nothing to do
public record CheckResult(
        String step, boolean isOk, boolean isChecked, String text, String advice, Group group) {
    /// How the text output presents a result.
    public enum Group {
        NONE,
        /// The advice only improves the security of a working setup. These are listed last.
        HARDENING,
        /// Another peer is down. Many of these are summed up.
        DEAD_PEER
    }

    /// A result in no group.
    public CheckResult(String step, boolean isOk, boolean isChecked, String text, String advice) {
        this(step, isOk, isChecked, text, advice, Group.NONE);
    }

    /// The result of a step that was checked.
    public CheckResult(String step, boolean isOk, String text, String advice) {
        this(step, isOk, true, text, advice);
    }

    public static CheckResult ok(String step, String text) {
        return new CheckResult(step, true, text, "");
    }

    public static CheckResult wrong(String step, String text, String advice) {
        return new CheckResult(step, false, text, advice);
    }

    public static CheckResult failed(String step, String text, String advice) {
        return new CheckResult(step, false, false, text, advice);
    }

    public boolean isHardening() {
        return group == Group.HARDENING;
    }
}

package io.epmesh.node.doctor;

/// What one step of an examination found.
///
/// @param step what was checked, in a word or two
/// @param isOk whether it works as it is
/// @param text what was found, a clause for people
/// @param advice what to do about it, or what would be better; empty if there is nothing to do
public record Finding(String step, boolean isOk, String text, String advice) {
    static Finding ok(String step, String text) {
        return new Finding(step, true, text, "");
    }

    /// It works, but could be better.
    static Finding note(String step, String text, String advice) {
        return new Finding(step, true, text, advice);
    }

    static Finding wrong(String step, String text, String advice) {
        return new Finding(step, false, text, advice);
    }
}

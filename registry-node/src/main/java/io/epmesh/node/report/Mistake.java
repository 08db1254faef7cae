package io.epmesh.node.report;

/// A mistake that keeps a node from connecting by itself. All fields are the node's own words, and
/// so untrusted.
///
/// @param node its full name
/// @param cause a word for programs, such as `cookie`; newer clients may have more
/// @param text what fails, without a full stop
/// @param advice what to do, in whole sentences
public record Mistake(String node, String cause, String text, String advice) {
    /// {@return the text and the advice in one line}
    public String sentence() {
        return text + ". " + advice;
    }
}

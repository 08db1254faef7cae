package io.epmesh.node.demo;

/// A step of the demo failed. The message says which, in one sentence.
public final class DemoException extends Exception {
    private static final long serialVersionUID = 1;

    /// See [#evidence()].
    private final String evidence;

    DemoException(String message) {
        this(message, "");
    }

    DemoException(String message, String evidence) {
        super(message);
        this.evidence = evidence;
    }

    /// {@return what the failed program printed; may be empty} Its log is removed with the demo.
    public String evidence() {
        return evidence;
    }
}

package io.epmesh.cli.demo;

/// A step of the demo failed. The message says which, in one sentence.
final class DemoException extends Exception {
    private static final long serialVersionUID = 1;

    private final String output;

    DemoException(String message) {
        this(message, "");
    }

    DemoException(String message, String output) {
        super(message);
        this.output = output;
    }

    /// A command that helps, or the output of the failed program; may be empty. The log files are
    /// removed when the demo ends.
    String output() {
        return output;
    }
}

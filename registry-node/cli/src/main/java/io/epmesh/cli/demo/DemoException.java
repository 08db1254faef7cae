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

    /// Details to print below the message: a suggested command, or the output of the failed
    /// program, whose log file is removed when the demo ends. May be empty.
    String output() {
        return output;
    }
}

package io.epmesh.cli.demo;

import java.io.PrintStream;
import java.util.Map;

/// Prints the tour.
///
/// @param styled whether to use bold and colour
record Transcript(PrintStream out, boolean styled) {
    private static final String INDENT = "   ";
    private static final String WRAP = "\\G(?=.{77})(.{1,76}) ";
    private static final int BOLD = 1;
    private static final int FAINT = 2;
    private static final int CYAN = 36;

    static Transcript to(PrintStream out, Map<String, String> environment) {
        return new Transcript(
                out,
                isTerminal()
                        && environment.getOrDefault("NO_COLOR", "").isEmpty()
                        && !environment.getOrDefault("TERM", "dumb").equals("dumb"));
    }

    @SuppressWarnings("SystemConsoleNull") // JDK 25 has no console without a terminal
    private static boolean isTerminal() {
        return System.console() != null && System.console().isTerminal();
    }

    /// Fails if nobody reads the output any more. The JVM ignores SIGPIPE, so a closed pipe would
    /// not end the demo otherwise.
    void checkOutputOpen() throws DemoException {
        if (out.checkError()) {
            throw new DemoException("its output was closed");
        }
    }

    void line(String text) {
        out.println(text);
    }

    void heading(String text) {
        out.println();
        out.println(style(BOLD, text));
    }

    void command(String prompt, String line) {
        out.println(INDENT + style(FAINT, prompt) + " " + style(CYAN, line));
    }

    /// Prints a command's output. Long sentences are wrapped, tables are not.
    void output(String text) {
        text.lines()
                .map(line -> line.contains("  ") ? line : line.replaceAll(WRAP, "$1\n"))
                .flatMap(String::lines)
                .forEach(line -> out.println(INDENT + line));
    }

    /// Prints a comment from the demo itself, styled so that it does not look like output.
    void comment(String text) {
        out.println(INDENT + style(FAINT, "# " + text));
    }

    private String style(int code, String text) {
        return styled ? "\033[%dm%s\033[0m".formatted(code, text) : text;
    }
}

package io.epmesh.cli.command;

import java.util.ArrayList;
import java.util.List;

/// Builds help from paragraphs and two-column rows of syntax and description. [#toString()] aligns
/// the rows and wraps the text.
public final class HelpText {
    /// Shown in every help text that mentions cables.
    public static final String CABLE =
            "A cable is a connection between two nodes that runs through a peer's relay. Only"
                    + " cables can be cut or slowed. The relay is off by default:"
                    + " start the peers with '--relay all' before the nodes"
                    + " connect.";

    private static final int WIDTH = 80;
    private static final int MAX_LEFT_WIDTH = 30;
    private static final String MARGIN = "  ";

    private final List<Part> parts = new ArrayList<>();
    private int widest;

    private sealed interface Part {}

    private record Row(String left, String right) implements Part {}

    private record Line(String text) implements Part {}

    public void row(String left, String right) {
        parts.add(new Row(left, right));
        widest = Math.max(widest, left.length());
    }

    public void line(String text) {
        parts.add(new Line(text));
    }

    /// Adds an empty line, and then the text.
    public void paragraph(String text) {
        line("");
        line(text);
    }

    /// Adds a command line, which is never wrapped.
    void command(String text) {
        parts.add(new Row(text, ""));
    }

    @Override
    public String toString() {
        String indent = " ".repeat(Math.min(widest, MAX_LEFT_WIDTH) + 2 * MARGIN.length());
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            text.append(
                    switch (part) {
                        case Line line -> wrapped("", line.text(), "");
                        case Row row -> aligned(MARGIN + row.left(), row.right(), indent);
                    });
        }
        return text.toString();
    }

    private static String aligned(String left, String right, String indent) {
        if (right.isEmpty()) {
            return left + "\n";
        }
        return left.length() + MARGIN.length() > indent.length()
                ? left + "\n" + wrapped(indent, right, indent)
                : wrapped(left + indent.substring(left.length()), right, indent);
    }

    /// Wraps `words` at [#WIDTH] columns.
    ///
    /// @param start the prefix of the first line, with the same length as `indent`
    private static String wrapped(String start, String words, String indent) {
        StringBuilder text = new StringBuilder();
        StringBuilder line = new StringBuilder(start);
        for (String word : words.split(" ", -1)) {
            if (line.length() > indent.length() && line.length() + 1 + word.length() > WIDTH) {
                text.append(line).append('\n');
                line = new StringBuilder(indent);
            }
            line.append(line.length() > indent.length() ? " " : "").append(word);
        }
        return text.append(line).append('\n').toString();
    }
}

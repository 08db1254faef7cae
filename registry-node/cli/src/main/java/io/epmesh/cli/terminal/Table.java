package io.epmesh.cli.terminal;

import io.epmesh.base.network.Addresses;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Rows of text in aligned columns. Columns without any text are left out.
public final class Table {
    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... titles) {
        rows.add(List.of(titles));
    }

    public void row(String... cells) {
        rows.add(Stream.of(cells).map(Table::printable).toList());
    }

    /// {@return the cells of all rows}
    public Stream<String> cells() {
        return rows.stream().flatMap(List::stream);
    }

    public void print(PrintStream out) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows.subList(1, rows.size())) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], length(row.get(i)));
            }
        }
        boolean empty = rows.size() == 1;
        // The terminal's stream would flush each line.
        PrintWriter buffered = new PrintWriter(out, false, out.charset());
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                if (widths[i] > 0 || empty) {
                    int width = Math.max(widths[i], length(rows.getFirst().get(i)));
                    line.append(row.get(i)).repeat(' ', width - length(row.get(i))).append(GAP);
                }
            }
            buffered.println(line.toString().stripTrailing());
        }
        buffered.flush();
    }

    /// Makes text from the network safe for a terminal, and its IPv6 addresses short.
    public static String printable(String text) {
        char[] characters = Addresses.compressAll(text).toCharArray();
        for (int i = 0; i < characters.length; i++) {
            characters[i] = Character.isISOControl(characters[i]) ? '?' : characters[i];
        }
        return new String(characters);
    }

    private static int length(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}

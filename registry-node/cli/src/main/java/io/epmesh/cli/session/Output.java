package io.epmesh.cli.session;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Terms;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Consumer;

/// Prints a command's results in the format of `--format`.
public record Output(Terminal terminal, Format format) {
    /// Writes a result in the requested format.
    ///
    /// @param text prints the result for people
    public void print(Runnable text, Consumer<OutputStream> json) {
        switch (format) {
            case TABLE -> text.run();
            case JSON -> json(json);
        }
    }

    public void json(Consumer<OutputStream> json) {
        json.accept(terminal.out());
        terminal.out().println();
    }

    /// Writes a result whose text is a table.
    public void table(Table table, Consumer<OutputStream> json) {
        print(() -> printExplained(table), json);
    }

    /// Writes one line of a result that arrives in pieces.
    public void line(String text, Consumer<OutputStream> json) {
        print(() -> terminal.printLine(text), json);
    }

    /// Reports success.
    public void done(String text) {
        print(
                () -> terminal.out().println(text),
                out -> MeshJson.texts(out, Map.of("result", "done")));
    }

    private void printExplained(Table table) {
        table.print(terminal.out());
        Terms.explain(table.cells(), terminal);
    }
}

package io.epmesh.cli.session;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Terms;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/// Prints a command's results in the format of `--format`.
public record Output(Terminal terminal, Format format) {
    /// Writes a result in the requested format.
    public void print(Table table, Json json) throws IOException {
        switch (format) {
            case TABLE -> {
                table.print(terminal.out());
                Terms.explain(table.cells(), terminal);
            }
            case JSON -> json(json);
        }
    }

    /// Writes one line of a result that arrives in pieces.
    public void line(String text, Json json) throws IOException {
        switch (format) {
            case TABLE -> terminal.printLine(text);
            case JSON -> json(json);
        }
    }

    public void json(Json json) throws IOException {
        json.write(terminal.out());
        terminal.out().println();
    }

    /// Reports success.
    public void done(String text) throws IOException {
        switch (format) {
            case TABLE -> terminal.out().println(text);
            case JSON -> json(out -> MeshJson.texts(out, Map.of("result", "done")));
        }
    }

    public interface Json {
        void write(OutputStream out) throws IOException;
    }
}

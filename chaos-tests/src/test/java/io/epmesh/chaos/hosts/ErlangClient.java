package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The Erlang client of the source tree: the applications `epmesh` and `epmdless`.
public final class ErlangClient {
    private static final String COMPILE =
            """
            for app in epmesh epmdless; do
                mkdir -p $app/ebin
                cp "$1/$app/src/$app.app.src" $app/ebin/$app.app
                find "$1/$app/src" -name '*.erl' -exec erlc -o $app/ebin {} +
            done
            """;

    private ErlangClient() {}

    /// Copies the compiled applications into a directory for `ERL_LIBS`, which it creates.
    ///
    /// @return the directory with the modules of `epmesh`, for `erl -pa`
    public static Path install(Path libraries) {
        Path sources = Peer.ROOT.resolve("erlang-client/apps").toAbsolutePath();
        Path compiled = Compiled.once("erlang-client", COMPILE, sources.toString());
        Commands.run("cp", "-RT", compiled.toString(), libraries.toString()).orFail();
        return libraries.resolve("epmesh/ebin");
    }

    /// Does what [#install] does, and adds a module from the tests' resources. Does nothing if the
    /// module is already there, because running nodes may be reading the files.
    public static Path installWith(String module, Path libraries) {
        Path modules = libraries.resolve("epmesh/ebin");
        if (!Files.exists(modules.resolve(module + ".beam"))) {
            String script = "printf %s \"$1\" >$0.erl && erlc -Werror $0.erl";
            try (InputStream source =
                    ErlangClient.class.getResourceAsStream("/" + module + ".erl")) {
                Path compiled =
                        Compiled.once(
                                module,
                                script,
                                new String(source.readAllBytes(), StandardCharsets.UTF_8));
                Commands.run("cp", "-RT", "" + compiled, "" + install(libraries)).orFail();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return modules;
    }
}

package io.epmesh.chaos.hosts;

import java.nio.file.Path;

/// The Erlang client of the source tree: the applications `epmesh` and `epmdless`.
public final class ErlangClient {
    private static final String COMPILE =
            """
            for app in epmesh epmdless; do
                mkdir -p $app/ebin
                cp "$1/$app/src/$app.app.src" $app/ebin/$app.app
                erlc -o $app/ebin "$1/$app"/src/*.erl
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
}

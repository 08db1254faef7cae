package io.epmesh.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The Erlang client of the source tree.
final class ErlangClient {
    private ErlangClient() {}

    /// Compiles its modules into a new directory, for `erl -pa`.
    static void compile(Path ebin) throws IOException {
        Files.createDirectory(ebin);
        List<String> command = new ArrayList<>(List.of("erlc", "-o", ebin.toString()));
        try (Stream<Path> all = Files.list(Peer.ROOT.resolve("erlang-client/apps/epmesh/src"))) {
            all.map(Path::toString).filter(it -> it.endsWith(".erl")).forEach(command::add);
        }
        Commands.run(command.toArray(String[]::new)).orFail();
    }
}

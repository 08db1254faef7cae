package io.epmesh.daemon;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A snapshot, taken before startup, of the files in the data directory that determine how later
/// starts behave (identity, mesh name, ports, addresses). Startup writes these files early, so that
/// they are consistent after a crash. If startup fails, it restores the snapshot.
final class SavedChoices {
    private static final System.Logger LOG = System.getLogger(SavedChoices.class.getName());

    private final List<Path> absent;
    private final Path addressFile;
    private final boolean lackedAddresses;
    private final Map<Path, String> texts = new HashMap<>();

    SavedChoices(Path dataDir) {
        // The identity file is included because a peer that has one never moves to the spare port
        // base.
        absent =
                Stream.of("identity", "port-base", "mesh", "epmd-port")
                        .map(dataDir::resolve)
                        .filter(Files::notExists)
                        .toList();
        addressFile = dataDir.resolve("epmd-address");
        lackedAddresses = Files.notExists(addressFile);
        for (Path file : List.of(dataDir.resolve("epmd-port"), addressFile)) {
            try {
                if (Files.exists(file)) {
                    texts.put(file, Files.readString(file));
                }
            } catch (IOException _) {
                // SavedPort reports a file that it cannot read, and does not replace it.
            }
        }
    }

    /// Restores the files. The caller must hold the lock of the data directory.
    ///
    /// @param hasEndedEpmd whether this start has stopped a running epmd to take over its port. If
    ///   so, that epmd's saved listen addresses are kept: the next start could not discover them
    ///   again, and would listen on all addresses
    void restore(boolean hasEndedEpmd) {
        try {
            for (Path file : absent) {
                Files.deleteIfExists(file);
            }
            if (lackedAddresses && !hasEndedEpmd) {
                Files.deleteIfExists(addressFile);
            }
            for (Map.Entry<Path, String> before : texts.entrySet()) {
                Path file = before.getKey();
                boolean stays = hasEndedEpmd && file.equals(addressFile);
                if (!Files.exists(file)
                        || !(stays || Files.readString(file).equals(before.getValue()))) {
                    AtomicFile.write(file, before.getValue());
                }
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "data-dir: cannot undo what this start has saved: {0}",
                    e.toString());
        }
    }
}

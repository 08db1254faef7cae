package io.epmesh.node.daemon;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The files of a data directory that bind later starts, as they were before this one. A start
/// writes them early, so that they agree after a crash, and restores them if it fails.
final class SavedChoices {
    private static final System.Logger LOG = System.getLogger(SavedChoices.class.getName());

    private final List<Path> absent;
    private final Path addressFile;
    private final boolean lackedAddresses;
    private final Map<Path, String> texts = new HashMap<>();

    SavedChoices(Path dataDir) {
        // An identity binds too: a peer that has one never moves its ports.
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

    /// Restores the files. The caller has the lock of the directory.
    ///
    /// @param hasEndedEpmd keeps the addresses of that epmd, since the next start could not learn
    ///   them again, and would open the port on all addresses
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

package io.epmesh.core.local;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The file `drained`, with the registered name of each drained node. If it cannot be used, a node
/// lacks that mark after a restart of the peer, until the node has reported again.
public record DrainedFile(Path file) {
    private static final Logger LOG = System.getLogger(DrainedFile.class.getName());

    public List<String> read() {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot read {0}: {1}", file, e.toString());
            return List.of();
        }
    }

    public void write(List<String> names) {
        try {
            AtomicFile.write(
                    file, names.stream().map(it -> it + "\n").collect(Collectors.joining()));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot write {0}: {1}", file, e.toString());
        }
    }
}

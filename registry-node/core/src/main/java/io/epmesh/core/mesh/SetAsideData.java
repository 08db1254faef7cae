package io.epmesh.core.mesh;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.system.ShellLine;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.PeerHosts;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The data of meshes that this host is no longer in: `mesh-NAME` after a new `mesh-name`, and
/// `set-aside-TIME` after `epmesh leave` and a start with another key. A new key alone is no reason
/// to set data aside, since a mesh may replace its key at any time.
///
/// @param exports the backups of the mappings in those directories, unless they have none
public record SetAsideData(List<Path> exports) {
    static final String EXPORT = "mappings.json";

    private static final Logger LOG = System.getLogger(SetAsideData.class.getName());

    /// Exists from `epmesh leave` until the next start, and has the fingerprints of the keys.
    private static final String LEFT = "left";

    /// An export without mappings is smaller than this, and any other is larger.
    private static final int EMPTY_EXPORT_BYTES = 32;

    /// Writes a backup that `epmesh mappings import` reads.
    public interface Exporter {
        void write(OutputStream out, List<MappingEntry> mappings) throws IOException;
    }

    /// Records that the operator has made this peer leave the mesh of these keys.
    public static void left(Path directory, List<String> keys) {
        Path file = directory.resolve(LEFT);
        try {
            AtomicFile.write(file, String.join("\n", keys) + "\n");
            AtomicFile.forceDirectoryOf(file);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "data-dir: cannot write {0} ({1}), so this peer will take its mappings along"
                            + " if it gets another key",
                    file,
                    FileErrors.reason(e));
        }
    }

    /// Sets the data aside if this peer has left its mesh, and now has only other keys. Call this
    /// before the directory is opened.
    ///
    /// @throws IOException if the peer must not start, since it would share the data
    public static void afterLeave(Path directory, List<String> keys)
            throws IOException, DataDirectory.InUseException {
        Path file = directory.resolve(LEFT);
        if (!Files.exists(file)) {
            return;
        }
        Path aside = directory.resolve("set-aside-" + System.currentTimeMillis());
        try (FileChannel _ = DataDirectory.lock(directory)) {
            if (!keys.isEmpty() && Collections.disjoint(Files.readAllLines(file), keys)) {
                MeshFiles.setAside(directory, aside);
                LOG.log(
                        Level.WARNING,
                        "this peer has left its mesh, and has another key now, so its mappings and"
                                + " cuts are set aside in {0}",
                        aside);
            }
            Files.delete(file);
            AtomicFile.forceDirectoryOf(file);
        } catch (IOException e) {
            throw new IOException(
                    ("data-dir: this peer has left its mesh, and cannot put the files in %s in"
                                    + " order (%s). Let the peer's user write there, and make room")
                            .formatted(directory, FileErrors.reason(e)),
                    e);
        }
    }

    /// Finds the data that was set aside, and exports its mappings if that has not happened yet.
    public static SetAsideData in(Path directory, Exporter exporter) {
        List<Path> exports = new ArrayList<>();
        try (DirectoryStream<Path> all =
                Files.newDirectoryStream(directory, "{mesh,set-aside}-*")) {
            for (Path aside : all) {
                Path journal = aside.resolve(MeshFiles.JOURNAL);
                Path export = aside.resolve(EXPORT).toAbsolutePath();
                if (Files.exists(journal) && hasMappings(journal, export, exporter)) {
                    exports.add(export);
                }
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "data-dir: {0}", e.toString()); // DataDirectory has reported it
        }
        return new SetAsideData(exports.stream().sorted().toList());
    }

    private static boolean hasMappings(Path journal, Path export, Exporter exporter) {
        try {
            if (!Files.exists(export)) {
                export(journal, export, exporter);
            }
            return Files.size(export) > EMPTY_EXPORT_BYTES;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "data-dir: cannot export the mappings that are set aside in {0}: {1}",
                    journal,
                    FileErrors.reason(e));
            return false;
        }
    }

    private static void export(Path journal, Path export, Exporter exporter) throws IOException {
        Journal.Opened opened = Journal.open(journal);
        opened.journal().close();
        PeerHosts hosts = PeerHosts.empty(new PeerId(0, 0));
        List<MappingEntry> mappings =
                Gossip.mappingsIn(opened.records()).stream()
                        .flatMap(it -> MappingEntry.of(it, hosts).stream())
                        .toList();
        try (AtomicFile file = new AtomicFile(export)) {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file.draft()))) {
                exporter.write(out, mappings);
            }
            file.commit();
        }
        if (!mappings.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "mappings that were set aside: {0}. To add them to this mesh, run: {1}",
                    mappings.size(),
                    ShellLine.advice("epmesh mappings import", export));
        }
    }

    /// {@return the exports that the operator has not deleted}
    public List<String> remaining() {
        return exports.stream().filter(Files::exists).map(Path::toString).toList();
    }
}

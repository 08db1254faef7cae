package io.epmesh.core.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.base.files.AtomicFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Keeps the data of different meshes apart in one data directory. The file `mesh` names the mesh
/// whose files are in use; those of another mesh wait in `mesh-NAME` until the host returns to it.
///
/// Each step of a change is a rename, and the next start completes a change that a crash has
/// interrupted.
final class MeshFiles {
    static final String JOURNAL = "mappings.journal";

    private static final Logger LOG = System.getLogger(MeshFiles.class.getName());
    private static final String LABEL = "mesh";

    /// The files that are set aside when the mesh name changes. The registration log stays, since
    /// it belongs to the host.
    private static final List<String> FILES =
            List.of(JOURNAL, "identity", "peers", BroughtFile.NAME);

    /// The files that are deleted when the mesh name changes. The peer rebuilds them from the
    /// mesh's state.
    private static final List<String> CACHES =
            List.of(SavedPeersFile.NAME, "hosts", "hosts.forward");

    private MeshFiles() {}

    /// Makes the files of `mesh` the active ones in a locked directory. A directory from an earlier
    /// version has no file `mesh`, and belongs to the mesh that opens it first.
    static void select(Path directory, String mesh) throws IOException {
        Optional<String> before = label(directory);
        if (before.isEmpty()) {
            writeLabel(directory, mesh);
        } else if (!before.get().equals(mesh)) {
            Path aside = aside(directory, before.get());
            setAside(directory, aside);
            writeLabel(directory, mesh);
            LOG.log(
                    Level.WARNING,
                    "mesh-name has changed from {0} to {1}, so the mappings and cuts of {0} are set"
                            + " aside in {2}. To take them along, stop this peer, copy {3} to {4},"
                            + " and start it again",
                    before.get(),
                    mesh,
                    aside,
                    aside.resolve(JOURNAL),
                    directory.resolve(JOURNAL));
        }
        if (move(aside(directory, mesh), directory)) {
            LOG.log(Level.INFO, "data-dir: restored the data of the mesh {0}", mesh);
        }
    }

    /// Moves the active files out of use, in a locked directory.
    static void setAside(Path directory, Path aside) throws IOException {
        AtomicFile.forceDirectoryOf(Files.createDirectories(aside));
        Files.deleteIfExists(aside.resolve(SetAsideData.EXPORT)); // of an earlier stay
        move(directory, aside);
        for (String name : CACHES) {
            Files.deleteIfExists(directory.resolve(name));
        }
    }

    private static Path aside(Path directory, String mesh) {
        return directory.resolve(LABEL + "-" + mesh);
    }

    /// Moves a mesh's files between directories without overwriting any. Returns whether any file
    /// was moved.
    private static boolean move(Path from, Path to) throws IOException {
        List<String> present = FILES.stream().filter(it -> Files.exists(from.resolve(it))).toList();
        for (String name : present) {
            AtomicFile.forceDirectoryOf(Files.move(from.resolve(name), to.resolve(name)));
        }
        return !present.isEmpty();
    }

    /// Reads the mesh name from the file `mesh`. An invalid name counts as missing, so that it
    /// never becomes part of a path.
    static Optional<String> label(Path directory) throws IOException {
        Path file = directory.resolve(LABEL);
        return Files.exists(file)
                ? Optional.of(Files.readString(file, ISO_8859_1).strip())
                        .filter(name -> name.matches("[A-Za-z0-9._-]{1,64}"))
                : Optional.empty();
    }

    private static void writeLabel(Path directory, String mesh) throws IOException {
        Path file = directory.resolve(LABEL);
        AtomicFile.write(file, mesh + "\n");
        AtomicFile.forceDirectoryOf(file);
    }
}

package io.epmesh.doctor.inspection;

import io.epmesh.base.system.SocketHolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Finds the EPMD ports at which a peer of this host may run. A peer saves its port in its data
/// directory, so no other program's port has to be tried.
final class ServedPorts {
    private ServedPorts() {}

    /// The EPMD ports saved in `dataDir`, and in the data directory of the process that listens on
    /// `gossipPort`.
    static List<Integer> find(Path dataDir, int gossipPort) {
        Stream<Path> ofHolders =
                SocketHolders.listeningAt(gossipPort).stream()
                        .flatMap(it -> dataDirs(it.pid()).stream());
        return Stream.concat(Stream.of(dataDir), ofHolders)
                .flatMap(ServedPorts::saved)
                .distinct()
                .toList();
    }

    /// Finds a peer's data directory among its open files: a peer keeps the file `lock` there open.
    private static List<Path> dataDirs(long process) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/%d/fd".formatted(process)))) {
            return descriptors
                    .flatMap(ServedPorts::openFile)
                    .filter(it -> it.endsWith("lock"))
                    .map(it -> it.resolveSibling(""))
                    .toList();
        } catch (IOException | UncheckedIOException exited) {
            return List.of();
        }
    }

    private static Stream<Path> openFile(Path descriptor) {
        try {
            return Stream.of(Files.readSymbolicLink(descriptor));
        } catch (IOException closed) {
            return Stream.empty();
        }
    }

    private static Stream<Integer> saved(Path dataDir) {
        try {
            return Stream.of(
                            Integer.parseInt(
                                    Files.readString(dataDir.resolve("epmd-port")).strip()))
                    .filter(it -> it > 0 && it <= 0xFFFF);
        } catch (IOException | NumberFormatException noneForThisUser) {
            return Stream.empty();
        }
    }
}

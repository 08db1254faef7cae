package io.epmesh.cli.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.CheckRequest;
import io.epmesh.api.config.ListenCheck;
import io.epmesh.api.config.Obstacle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/// The standard input and output of a rehearsal in another process. They are in a directory that
/// only this user can enter, so the other process reaches them only through its descriptors.
record RehearsalFiles(Path directory) implements AutoCloseable {
    private static final int QUOTED_LINES = 3;

    static RehearsalFiles create(Path parent, CheckRequest request) throws IOException {
        var files = new RehearsalFiles(Files.createTempDirectory(parent, "epmesh-check-"));
        // The JVM deletes these in reverse order, also after Ctrl-C or SIGTERM.
        Stream.of(files.directory(), files.input(), files.output())
                .forEach(it -> it.toFile().deleteOnExit());
        try {
            Files.writeString(files.input(), RehearsalCodec.encode(request));
            Files.createFile(files.output());
            return files;
        } catch (IOException e) {
            try (files) {
                throw e;
            }
        }
    }

    /// Writes a unit file that is named after the directory. The caller deletes it, unless a signal
    /// ends this process first. Only this user may read it, since it may have a key in
    /// `Environment=`.
    Path writeUnit(Path units, String text) throws IOException {
        Path unit = units.resolve(directory.getFileName() + ".service");
        unit.toFile().deleteOnExit();
        Files.createFile(
                unit,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.writeString(unit, text, StandardOpenOption.WRITE);
    }

    Path input() {
        return directory.resolve("input");
    }

    Path output() {
        return directory.resolve("output");
    }

    /// Reads the findings. They hold for the peer, since the process had the peer's rights.
    ///
    /// @param ending how the process ended, for the error
    /// @throws IOException if the rehearsal has not run to its end
    List<Obstacle> obstacles(String ending) throws IOException {
        String output = new String(Files.readAllBytes(output()), UTF_8);
        List<String> said = output.strip().lines().limit(QUOTED_LINES).toList();
        return RehearsalCodec.obstacles(output)
                .orElseThrow(
                        () -> new IOException(said.isEmpty() ? ending : String.join(" ", said)))
                .stream()
                .map(it ->
                        new Obstacle(
                                it.isWarning() ? it.kind() : Obstacle.Kind.ERROR,
                                it.subject(),
                                it.text().replace("this user", "the peer's user")))
                .map(ListenCheck::withHolder)
                .toList();
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(input());
        Files.deleteIfExists(output());
        Files.deleteIfExists(directory);
    }
}

package io.epmesh.chaos.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/// A user's working directory on a host, in which tests run commands from the manual. Its `bin` has
/// wrappers for programs that are not installed, and a fake `scp` that copies between the hosts'
/// directories.
///
/// @param host the host that has the directory
public record Workplace(Host host) {
    /// The workplace of a host, created when it is first needed.
    public static Workplace of(Host host) throws IOException {
        Path bin = host.directory().resolve("bin");
        Workplace workplace = new Workplace(host);
        if (!Files.exists(bin)) {
            Files.createDirectories(bin);
            workplace.install("epmesh", epmesh(Peer.APP));
            workplace.install("scp", scp(host.directory().resolveSibling("")));
        }
        return workplace;
    }

    /// Makes the command `epmesh` of this host run other jars.
    public void useJars(Path directory) throws IOException {
        install("epmesh", epmesh(directory));
    }

    private static String epmesh(Path jars) {
        String app = Peer.IS_PACKAGE ? "" : "EPMESH_APP='%s'".formatted(jars);
        return """
        #!/bin/sh
        export %s JAVA_HOME='%s'
        exec '%s' "$@"
        """
                .formatted(app, System.getProperty("java.home"), Peer.LAUNCHER);
    }

    private static String scp(Path hosts) {
        return """
        #!/bin/sh
        exec cp "$1" "%s/${2%%%%:*}/"
        """
                .formatted(hosts);
    }

    /// Writes an executable script to the `bin` directory.
    public void install(String name, String script) throws IOException {
        Path file = Files.writeString(host.directory().resolve("bin").resolve(name), script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// The directory of Erlang applications that all hosts share. `ERL_LIBS` names it.
    public Path libraries() {
        return host.directory().resolveSibling("lib");
    }

    /// Puts the applications of the Erlang client into [#libraries].
    public void installClient() {
        Path _ = ErlangClient.install(libraries());
    }

    /// Prepares a command for a shell on the host.
    public ProcessBuilder shell(String command) {
        ProcessBuilder builder = host.process("bash", "-c", command);
        Path directory = host.directory();
        builder.directory(directory.toFile());
        builder.environment()
                .putAll(
                        Map.of(
                                "HOME", "" + directory,
                                "XDG_STATE_HOME", "" + directory.resolve(".local/state"),
                                "LC_ALL", "C.UTF-8",
                                "PATH", directory.resolve("bin") + ":" + System.getenv("PATH"),
                                "ERL_LIBS", "" + libraries(),
                                "EPMESH_DATA_DIR", "" + directory.resolve("data")));
        return builder;
    }
}

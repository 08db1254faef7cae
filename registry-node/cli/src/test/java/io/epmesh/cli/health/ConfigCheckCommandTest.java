package io.epmesh.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.TestPorts;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.gossip.transport.MeshKey;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckCommandTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @TempDir private Path directory;

    @Test
    void validFile_passes_andNothingIsCreated() throws IOException {
        assertThat(check("log-file = " + directory.resolve("log")).exits(0).out())
                .startsWith("ok: ");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(directory.resolve("conf"));
        }
        assertThat(run("", "config", "check", "--format=json").out())
                .isEqualTo("{\"valid\":true,\"errors\":[]}\n");
    }

    @Test
    void manyErrors_areAllReported() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            String file =
                    """
                    mesh-nme = x
                    relay sometimes
                    log-level = loud
                    packet-timeout = 0
                    key-file = /nowhere/key.pem
                    operator-file = /nowhere/token
                    log-file = /nowhere/log
                    join-password-file = /nowhere/password
                    gossip-address = 192.0.2.77
                    advertise = 198.51.100.0/24
                    metrics = 127.0.0.1:%d
                    """
                            .formatted(taken.getLocalPort());
            assertThat(check(file).exits(2).err().lines())
                    .hasSize(11)
                    .anyMatch(it -> it.contains("unknown key 'mesh-nme'"))
                    .anyMatch(it -> it.contains("'relay sometimes'"))
                    .anyMatch(it -> it.contains("log-level: loud"))
                    .anyMatch(it -> it.contains("packet-timeout: 0"))
                    .anyMatch(it -> it.contains("key-file: ") && it.contains("/nowhere/key.pem"))
                    .anyMatch(it -> it.contains("operator-file: /nowhere/token: no such file"))
                    .anyMatch(it -> it.contains("log-file: /nowhere: no such directory"))
                    .anyMatch(it -> it.contains("/nowhere/password: no such file"))
                    .anyMatch(it -> it.contains("gossip-address: 192.0.2.77 is not an address of"))
                    .anyMatch(it -> it.contains("advertise: this host has no address in"))
                    .anyMatch(it ->
                            it.contains("metrics: ") && it.contains("" + taken.getLocalPort()));
        }
    }

    @Test
    void secretInPlaceOfTheKeyFile_isOneError_andIsNotShown() throws IOException {
        String error =
                check("key-file = Zm9vYmFyYmF6cXV4MTIzNDU2\njoin = h2\nnode-tls = true")
                        .exits(2)
                        .err();

        assertThat(error.lines()).hasSize(1);
        assertThat(error).doesNotContain("Zm9v");
    }

    @Test
    void dataDirectoryBelowAFile_andOnePortTwice_areErrors() throws IOException {
        int port = TestPorts.reserve();
        String file =
                "data-dir = %s\nhttp = 127.0.0.1:%d\nmetrics = 0.0.0.0:%d"
                        .formatted(directory.resolve("conf/data"), port, port);

        assertThat(check(file).exits(2).err())
                .contains("conf: no such directory", "is also that of http");
    }

    @Test
    void missingFile_isAnError() {
        Invocation result = Invocation.of(Map.of(), "config", "check", "--config", "/nowhere.conf");
        assertThat(result.exits(2).err()).contains("/nowhere.conf: no such file");
    }

    @Test
    void runningPeersPorts_areFree_alsoIfTheEpmdPortChanges() throws Exception {
        String http = "127.0.0.1:" + TestPorts.reserve();
        try (RunningPeer peer =
                RunningPeer.start(directory.resolve("data"), Map.of(ConfigurationKey.HTTP, http))) {
            check("epmd-port = %d\nhttp = %s".formatted(peer.epmdPort(), http)).exits(0);
            check("epmd-port = %d\nmetrics = %s".formatted(TestPorts.reserve(), http)).exits(0);

            String secondPeer =
                    "data-dir = %s\nhttp = %s".formatted(directory.resolve("other"), http);
            assertThat(check(secondPeer).exits(2).err()).contains("http: ");
        }
    }

    @Test
    void doctor_editWithATakenPort_advisesAgainstARestart() throws Exception {
        try (RunningPeer peer = RunningPeer.start(directory.resolve("data"), Map.of());
                ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            String edit = "epmd-port = " + peer.epmdPort() + "\nmetrics = 127.0.0.1:";

            assertThat(run(edit + TestPorts.reserve(), "doctor").out())
                    .contains("-> restart the peer")
                    .doesNotContain("WRONG metrics");
            assertThat(run(edit + taken.getLocalPort(), "doctor").out())
                    .contains("-> do not restart", "WRONG metrics")
                    .doesNotContain("-> restart the peer");
        }
    }

    @Test
    void doctor_editWithMissingFilesOrABadStack_advisesAgainstARestart() throws Exception {
        try (RunningPeer peer = RunningPeer.start(directory.resolve("data"), Map.of())) {
            String edit = "epmd-port = %d\ngossip-address = 127.0.0.1\n".formatted(peer.epmdPort());

            String files = "key-file = /nowhere/a\noperator-file = /nowhere/b";
            assertThat(run(edit + files, "doctor").out())
                    .contains("-> do not restart", "WRONG key-file", "WRONG operator-file");
            assertThat(run(edit + "gossip-stack = udp", "doctor").out())
                    .contains("-> do not restart", "WRONG gossip-stack");
        }
    }

    @Test
    void stackWithASource_doesNotOpenIt_andSaysWhatWasNotChecked() throws IOException {
        Path stack = directory.resolve("stack.xml");
        String settings =
                "insecure-gossip = true\ngossip-address = 127.0.0.1\ngossip-stack = " + stack;
        String xml =
                "<config><TCP/>%s<pbcast.NAKACK2/><UNICAST3/><pbcast.STABLE/><pbcast.GMS/></config>";

        Files.writeString(
                stack, xml.formatted("<FILE_PING location=\"%s/share\"/>".formatted(directory)));
        assertThat(check(settings).exits(0).out()).startsWith("ok: ");
        assertThat(directory.resolve("share")).doesNotExist();

        Files.writeString(stack, xml.formatted("<JDBC_PING2 connection_url=\"jdbc:none\"/>"));
        Invocation result = check(settings).exits(0);
        assertThat(result.out()).startsWith("no errors found");
        assertThat(result.err()).contains("not checked: whether the server of JDBC_PING2 answers");
        assertThat(run(settings, "config", "check", "--format=json").out())
                .startsWith("{\"valid\":true,\"errors\":[],\"warnings\":[\"gossip-stack: ");
    }

    @Tag("integration")
    @Test
    void asRoot_filesAreCheckedForTheOwnerOfTheDataDirectory() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        UserPrincipal nobody =
                directory
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName("nobody");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path data = Files.setOwner(Files.createDirectory(directory.resolve("data")), nobody);
        Path closed = Files.createTempDirectory(directory, "closed");
        MeshKey.create(closed.resolve("key"));
        Files.setOwner(closed.resolve("key"), nobody);
        String file = "gossip-address = 127.0.0.1\nkey-file = %s/key\nlog-file = %s/log";

        String classPath = System.getProperty("java.class.path");
        try {
            // The rehearsal runs this process's classes, which may be in root's home directory.
            System.setProperty("java.class.path", closed.toString());
            Invocation unable = check(file.formatted(closed, directory)).exits(0);
            assertThat(unable.out()).doesNotContain("ok");
            assertThat(unable.err()).contains("not checked: the rights of nobody");

            System.setProperty("java.class.path", readableCopy(classPath));
            assertThat(check(file.formatted(closed, directory)).exits(2).err())
                    .contains("key-file: " + closed, "log-file: cannot write in " + directory);

            Files.setOwner(closed, nobody);
            assertThat(check(file.formatted(closed, data)).exits(0).out())
                    .startsWith("ok: a peer of the user nobody");
        } finally {
            System.setProperty("java.class.path", classPath);
        }
    }

    private String readableCopy(String classPath) throws IOException {
        List<String> copies = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            Path source = Path.of(entry);
            if (entry.isEmpty() || !Files.exists(source)) {
                continue;
            }
            Path target = directory.resolve("classes" + copies.size());
            try (Stream<Path> files = Files.walk(source)) {
                for (Path each : files.toList()) {
                    Path copy = Files.copy(each, target.resolve(source.relativize(each)));
                    Files.setPosixFilePermissions(
                            copy, PosixFilePermissions.fromString("rwxr-xr-x"));
                }
            }
            copies.add(target.toString());
        }
        return String.join(File.pathSeparator, copies);
    }

    private Invocation check(String settings) throws IOException {
        return run(settings, "config", "check");
    }

    /// Adds settings that keep the command away from this machine's own ports and directories.
    private Invocation run(String settings, String... command) throws IOException {
        StringBuilder text = new StringBuilder(settings);
        Map.of(
                        "epmd-port",
                        "0",
                        "gossip-port",
                        "0",
                        "http",
                        "off",
                        "dns",
                        "off",
                        "port-base",
                        "4370",
                        "data-dir",
                        "" + directory.resolve("data"))
                .forEach((key, value) ->
                        text.append(
                                settings.contains(key + " =") ? "" : "\n" + key + " = " + value));
        Path file = Files.writeString(directory.resolve("conf"), text);
        return Invocation.of(
                Map.of(),
                Stream.concat(Stream.of(command), Stream.of("--config", "" + file))
                        .toArray(String[]::new));
    }
}

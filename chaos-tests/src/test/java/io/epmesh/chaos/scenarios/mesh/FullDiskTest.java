package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A peer must report each file that a full disk has left out of date, until the file is written. A
/// log line alone is too easy to miss: nodes would, for example, keep trusting a retired key.
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class FullDiskTest {
    private static final String FULL = "No space left on device";

    private final List<Socket> registrations = new ArrayList<>();
    private Hosts hosts;
    private Host host;
    private Path data;

    @BeforeEach
    void mount() throws IOException {
        hosts = Hosts.start(2);
        hosts.forgetNames();
        host = hosts.host(1);
        data = Files.createDirectory(host.directory().resolve("data"));
        Commands.run("mount", "-t", "tmpfs", "-o", "size=1m,mode=755", "none", "" + data).orFail();
    }

    @AfterEach
    void unmount() throws IOException {
        if (hosts != null) { // otherwise the test was skipped
            try (Hosts _ = hosts) {
                Commands.run("umount", "--lazy", "" + data).orFail();
                for (Socket each : registrations) {
                    each.close();
                }
            }
        }
    }

    @Test
    @Timed
    void diskFills_peerNamesEachFileUntilItIsWritten() throws Exception {
        Path key = newKey("key");
        Path nextKey = newKey("next-key");
        Peer.withKey(host, key, List.of(host), "node-tls = true").awaitHttp();
        awaitJoined();
        String authorities = Files.readString(data.resolve("tls/authorities.pem"));
        fill();

        Files.move(nextKey, key, StandardCopyOption.ATOMIC_MOVE);
        hosts.write(host, "resolv.conf", "nameserver 127.0.0.2\n");
        // This write succeeds on the full disk, because the journal's last page still has room.
        assertThat(host.epmesh("add-node", "db@far", "10.213.77.9:9100").orFail().out())
                .contains("note: the peer cannot write %s/hosts (%s)".formatted(data, FULL));
        registerMoreThanAPage();
        assertThat(host.epmesh("mappings", "import", "" + moreThanAPageOfMappings()).exit())
                .isOne();

        awaitUnwritten(
                "hosts",
                "hosts-client",
                "hosts-forward",
                "hosts-system",
                "inetrc",
                "inetrc-forward",
                "certificates",
                "mappings",
                "peers",
                "registrations");
        checkCommandsSaySo();
        assertThat(host.get("/metrics"))
                .contains("\nepmesh_file_unwritten{kind=\"certificates\"} 1\n");
        eventually().untilAsserted(() -> assertThat(host.get("/readyz")).contains("true"));
        assertThat(host.call(() -> EpmdClient.lookup("127.0.0.1", longName(0))).port())
                .isEqualTo(9100);

        Files.delete(data.resolve("filler"));

        awaitUnwritten();
        awaitJoined();
        assertThat(host.get("/metrics")).doesNotContainPattern("epmesh_file_unwritten\\{.*} 1");
        assertThat(data.resolve("hosts")).content().contains(" far");
        assertThat(data.resolve("inetrc")).content().contains("127,0,0,2");
        assertThat(data.resolve("tls/authorities.pem")).content().isNotEqualTo(authorities);
    }

    @Test
    void diskIsFullAtTheStart_peerNamesEachFileUntilItIsWritten() throws Exception {
        fill();
        Peer.first(host).awaitHttp();
        awaitUnwritten(
                "hosts",
                "hosts-client",
                "hosts-forward",
                "inetrc",
                "inetrc-forward",
                "mappings",
                "registrations");

        Files.delete(data.resolve("filler"));

        awaitUnwritten();
    }

    @Test
    void hostJoinsWhileTheDiskIsFull_peerNamesItsListsOfPeersUntilTheyAreWritten()
            throws Exception {
        Peer.first(host).awaitHttp();
        awaitJoined();
        fill();

        Peer.start(hosts.host(2), "join = " + host.address()).awaitHttp();

        awaitUnwritten(
                "hosts", "hosts-client", "hosts-forward", "hosts-system", "members", "peers");

        Files.delete(data.resolve("filler"));

        awaitUnwritten();
        assertThat(data.resolve("members")).content().hasLineCount(2).contains("\nnames h1");
        assertThat(data.resolve("peers")).content().contains(hosts.host(2).address());
    }

    private void awaitJoined() {
        host.epmesh("wait", "--timeout", HANG.toSeconds() + "s").orFail();
    }

    private void checkCommandsSaySo() {
        Finished doctor = host.epmesh("doctor");
        assertThat(doctor.exit()).isOne();
        assertThat(doctor.out())
                .containsPattern("WRONG .*cannot write %s/tls \\(%s\\)".formatted(data, FULL))
                .contains("make room on that disk");
        assertThat(host.epmesh("status").orFail().out())
                .contains("cannot write %s/registrations.journal (%s)".formatted(data, FULL));
        assertThat(host.epmesh("status", "--format", "json").json().findParents("path"))
                .isEqualTo(host.api("status").findParents("path"));
        Finished waited = host.epmesh("wait", "--timeout", "2s");
        assertThat(waited.exit()).isOne();
        if (Timing.DECIDES) { // the reason needs an answer within the 2 s
            assertThat(waited.err()).contains("cannot write %s/hosts (%s)".formatted(data, FULL));
        }
    }

    private void awaitUnwritten(String... kinds) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host.api("status").findParents("path"))
                                .allMatch(it -> it.path("reason").asString().equals(FULL))
                                .extracting(it -> it.path("kind").asString())
                                .containsExactlyInAnyOrder(kinds));
    }

    private Path newKey(String name) {
        Path file = host.directory().resolve(name);
        host.epmesh("keys", "new", "" + file).orFail();
        return file;
    }

    private void fill() {
        assertThat(Commands.run("cp", "/dev/zero", data + "/filler").exit()).isOne();
    }

    private void registerMoreThanAPage() {
        for (int i = 0; i < 25; i++) {
            String name = longName(i);
            registrations.add(host.call(() -> EpmdClient.register(name, 9100)).socket());
        }
    }

    private Path moreThanAPageOfMappings() throws IOException {
        return Files.write(
                host.directory().resolve("mappings"),
                IntStream.range(0, 25)
                        .mapToObj(i -> longName(i) + "@far 10.213.77.9:9100")
                        .toList());
    }

    private static String longName(int number) {
        return "n".repeat(200) + number;
    }
}

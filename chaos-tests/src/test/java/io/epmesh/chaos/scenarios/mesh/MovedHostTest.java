package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Data stays in its mesh when hosts leave and get another mesh's key. A new key alone loses no
/// mapping, and displaces none.
final class MovedHostTest {
    private static final Pattern ADVICE = Pattern.compile("epmesh mappings import ([^' ]+)");

    @Test
    void twoHosts_moveToAnotherMeshTogether_bringNoMappings_untilTheyAreImported()
            throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host production = hosts.host(3);
            List<Host> staging = List.of(hosts.host(1), hosts.host(2));
            Path productionKey = newKey(production, "production.pem");
            Path stagingKey = newKey(production, "staging.pem");
            Peer.withKey(production, productionKey, List.of(production)).awaitHttp();
            production.epmesh("add-node", "db@main", "10.213.77.30:9100").orFail();
            List<Peer> peers = start(staging, stagingKey, staging);
            staging.getFirst().epmesh("add-node", "db@main", "10.213.77.10:9100").orFail();
            staging.getFirst().epmesh("add-node", "mock@test", "10.213.77.10:9100").orFail();
            awaitMapping(staging.getLast(), "mock@test");
            for (int i = 0; i < staging.size(); i++) {
                Peer peer = peers.get(i);
                staging.get(i).epmesh("leave").orFail();
                eventually().until(() -> !peer.isRunning());
            }

            peers = start(staging, productionKey, List.of(production));

            for (Host host : staging) {
                awaitMapping(host, "10.213.77.30");
            }
            for (Host host : hosts.all()) {
                assertThat(host.get("/api/v1/mappings")).doesNotContain("10.213.77.10");
            }
            assertThat(production.api("peers").findParents("id")).hasSize(3);
            var advice = ADVICE.matcher(peers.getFirst().log());
            assertThat(advice.find()).isTrue();
            staging.getFirst().epmesh("mappings", "import", advice.group(1)).orFail();
            awaitMapping(production, "mock@test");

            Host moved = staging.getFirst();
            String aside = "set aside in " + Path.of(advice.group(1)).getParent();
            assertThat(moved.epmesh("status").out()).contains(aside);
            assertThat(moved.epmesh("doctor").out()).contains(aside);
            moved.run("rm", "-r", "" + Path.of(advice.group(1)).getParent()).orFail();
            assertThat(moved.epmesh("status").out()).doesNotContain("set aside");
        }
    }

    @Test
    void keyFile_isOverwrittenBeforeLeave_dataIsSetAside() throws Exception {
        try (Hosts hosts = Hosts.start(1)) {
            Host host = hosts.host(1);
            Path key = newKey(host, "mesh.pem");
            Peer peer = Peer.withKey(host, key, hosts.all());
            peer.awaitHttp();
            host.epmesh("add-node", "mock@test", "10.213.77.10:9100").orFail();
            replaceKey(host, key, peer);
            host.epmesh("leave").orFail();
            eventually().until(() -> !peer.isRunning());

            Peer.withKey(host, key, hosts.all()).awaitHttp();

            assertThat(host.get("/api/v1/mappings")).doesNotContain("mock@test");
        }
    }

    /// The second start shows that the peer remembers which mappings it has brought.
    @Test
    void host_getsItsFirstKey_afterLeaveOnStop_sharesItsMappings_andLosesConflicts()
            throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host production = hosts.host(1);
            Host moved = hosts.host(2);
            Path key = newKey(production, "production.pem");
            Peer first = Peer.withKey(production, key, List.of(production));
            first.awaitHttp();
            production.epmesh("add-node", "db@main", "10.213.77.30:9100").orFail();
            first.stop();
            Peer second = Peer.start(moved, "leave-on-stop = true");
            second.awaitHttp();
            moved.epmesh("add-node", "db@main", "10.213.77.10:9100").orFail();
            moved.epmesh("add-node", "mock@test", "10.213.77.10:9100").orFail();
            second.stop();

            Peer withKey = Peer.withKey(moved, key, List.of(production));
            eventually().untilAsserted(() -> assertThat(withKey.log()).contains("of that key: 2"));
            withKey.stop();
            withKey.restart();
            first.restart();

            awaitMapping(production, "mock@test");
            for (Host host : hosts.all()) {
                assertThat(host.epmesh("mappings").out())
                        .containsPattern("db@main +10.213.77.30:9100 .* 10.213.77.10:9100");
            }
        }
    }

    @Test
    void ownMesh_getsNewKeys_onlyThePeerThatLeftSetsDataAside() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            List<Host> both = hosts.all();
            Path key = newKey(h1, "mesh.pem");

            // A lone peer gets its first key, then another, and then an empty neighbour.
            Peer first = Peer.first(h1);
            first.awaitHttp();
            h1.epmesh("add-node", "db@main", "10.213.77.30:9100").orFail();
            first.stop();
            first = Peer.withKey(h1, key, both);
            awaitJoined(h1); // although join also names h2, which has no peer yet
            replaceKey(h1, key, first);
            Peer second = Peer.withKey(h2, key, both);
            awaitMapping(h2, "db@main");

            // The procedure for a stolen host. Both peers read the same file.
            replaceKey(h1, key, second);
            h2.epmesh("add-node", "after@theft", "10.213.77.30:9101").orFail();
            awaitMapping(h1, "after@theft");

            // One peer leaves, and both restart with a new key.
            h2.epmesh("leave").orFail();
            eventually().until(() -> !second.isRunning());
            h1.epmesh("add-node", "while@away", "10.213.77.30:9102").orFail();
            first.stop();
            start(both, newKey(h1, "last.pem"), both);

            for (Host host : both) {
                Stream.of("db@main", "after@theft", "while@away")
                        .forEach(it -> awaitMapping(host, it));
                try (Stream<Path> files = Files.list(host.directory().resolve("data"))) {
                    assertThat(files.anyMatch(it -> it.toString().contains("aside")))
                            .isEqualTo(host.equals(h2));
                }
            }
        }
    }

    private static void replaceKey(Host host, Path key, Peer peer) throws IOException {
        Files.move(newKey(host, "next.pem"), key, StandardCopyOption.ATOMIC_MOVE);
        eventually().untilAsserted(() -> assertThat(peer.log()).contains("using the new key"));
    }

    private static List<Peer> start(List<Host> pair, Path key, List<Host> join) throws IOException {
        List<Peer> peers =
                List.of(
                        Peer.withKey(pair.getFirst(), key, join),
                        Peer.withKey(pair.getLast(), key, join));
        pair.forEach(MovedHostTest::awaitJoined);
        return peers;
    }

    private static Path newKey(Host host, String name) {
        Path key = host.directory().resolve(name);
        host.epmesh("keys", "new", key.toString()).orFail();
        return key;
    }

    private static void awaitJoined(Host host) {
        host.epmesh("wait", "--timeout", HANG.toSeconds() + "s").orFail();
    }

    private static void awaitMapping(Host host, String text) {
        eventually().untilAsserted(() -> assertThat(host.get("/api/v1/mappings")).contains(text));
    }
}

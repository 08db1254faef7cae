package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Mesh.PROMPT;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// Peers that start where nobody answers, and peers that leave for good.
final class MeshMembershipTest {

    @Test
    @Timed
    void leave_takesTheHostsNamesOffTheOthersAtOnce() throws Exception {
        try (Mesh mesh = Mesh.start(2, "leave")) {
            mesh.startNode(2, "rabbit", 9102);
            eventually().untilAsserted(() -> mesh.checkLookup("rabbit@h2", OptionalInt.of(9102)));

            mesh.host(2).epmesh("leave").orFail();
            promised(PROMPT)
                    .untilAsserted(
                            () -> Mesh.checkLookup(mesh.host(1), "rabbit@h2", OptionalInt.empty()));
            eventually().untilAsserted(() -> assertThat(mesh.peer(2).isRunning()).isFalse());
            eventually().untilAsserted(() -> checkStates(mesh.host(1), "up", "left"));
            assertThat(mesh.host(1).epmesh("status").exit()).isZero();
        }
    }

    @Test
    @Timed
    void stop_withLeaveOnStop_isALeave() throws Exception {
        try (Hosts hosts = Hosts.start(2);
                Peer _ = Peer.first(hosts.host(1));
                Peer second = Peer.start(hosts.host(2), "join = h1\nleave-on-stop = true")) {
            eventually().untilAsserted(() -> checkStates(hosts.host(1), "up", "up"));
            second.stop();
            promised(PROMPT).untilAsserted(() -> checkStates(hosts.host(1), "up", "left"));
        }
    }

    private static void checkStates(Host host, String... states) {
        assertThat(host.api("peers").findParents("id"))
                .extracting(peer -> peer.path("state").asString())
                .containsExactlyInAnyOrder(states);
    }

    @Test
    @Timed
    void forget_takesADeadPeersNamesOff_untilItComesBack() throws Exception {
        try (Mesh mesh = Mesh.start(2, "forget")) {
            Host h1 = mesh.host(1);
            mesh.startNode(2, "rabbit", 9102);
            eventually().untilAsserted(() -> mesh.checkLookup("rabbit@h2", OptionalInt.of(9102)));
            assertThat(h1.epmesh("forget", "h2").exit()).as("a living peer").isEqualTo(1);

            mesh.peer(2).kill();
            eventually().untilAsserted(() -> h1.epmesh("forget", "h2").orFail());
            promised(PROMPT)
                    .untilAsserted(() -> Mesh.checkLookup(h1, "rabbit@h2", OptionalInt.empty()));
            assertThat(h1.epmesh("forget", "h2").exit()).as("a forgotten peer").isZero();

            mesh.peer(2).restart();
            eventually().untilAsserted(() -> mesh.checkLookup("rabbit@h2", OptionalInt.of(9102)));
        }
    }

    /// Neither the peer to join nor the DNS server answers. The resolver waits for 150 s, which is
    /// longer than the test does.
    @Test
    @Timed
    void start_seedsUnreachable_servesEpmdWithoutWaiting() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host host = hosts.host(1);
            hosts.host(2).dropFrom(host);
            Files.writeString(
                    Path.of("/etc/netns")
                            .resolve(host.entry().network().getFileName())
                            .resolve("resolv.conf"),
                    "nameserver " + hosts.host(2).address() + "\noptions timeout:30 attempts:5\n");
            Peer peer = Peer.start(host, "join = dns:mesh.test,10.213.77.2");

            promised(Duration.ofSeconds(25))
                    .untilAsserted(() -> {
                        assertThat(peer.log()).contains(" is up: ");
                        host.epmdOf("127.0.0.1").names();
                    });
        }
    }
}

package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// What the peers log, and whom they look for, when a host is forgotten or leaves.
final class DepartureTest {
    @Test
    void forgottenBehindAPartition_saysSo_andIsNotLookedForAfterItLeaves() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Peer first = Peer.first(h1);
            Peer second = Peer.joining(h2, h1);
            Path remembered = h1.directory().resolve("data/peers");
            eventually()
                    .untilAsserted(() -> assertThat(remembered).content().contains(h2.address()));

            hosts.cut(h1, h2);
            eventually().until(() -> h1.get("/api/v1/peers").contains("orphaned"));
            assertThat(h1.epmesh("forget", "--orphaned").orFail().out()).startsWith("forgot h2 (");
            h1.epmesh("forget", "h2").orFail();
            hosts.heal();
            eventually()
                    .untilAsserted(
                            () -> assertThat(second.log()).contains("has forgotten this peer"));
            assertThat(second.log()).doesNotContain("another peer uses");
            assertThat(first.log()).containsOnlyOnce("a command at 127.0.0.1 forgot the peer");

            eventually()
                    .until(() -> h1.api("status").path("groups").path(0).path("peers").size() == 2);
            eventually()
                    .untilAsserted(() -> assertThat(remembered).content().contains(h2.address()));
            h2.epmesh("leave").orFail();
            eventually()
                    .untilAsserted(
                            () -> assertThat(remembered).content().doesNotContain(h2.address()));

            first.stop();
            assertThat(first.log()).contains("stopping on SIGTERM");
        }
    }
}

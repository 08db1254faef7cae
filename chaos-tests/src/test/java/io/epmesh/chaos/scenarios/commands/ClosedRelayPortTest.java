package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import org.junit.jupiter.api.Test;

/// `doctor` must report a firewall that lets gossip through but blocks the relay port.
final class ClosedRelayPortTest {
    @Test
    void doctor_relayPortOfAnotherHostIsClosed_namesItFirst() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Peer first = Peer.start(h1, "join = h2\nrelay = module");
            Peer.start(h2, "join = h1\nrelay = module\nrelay-port = 5000").awaitEpmd();
            first.awaitHttp();
            try (ErlangNode node = ErlangNode.start(h2, "b", 9101)) {
                eventually()
                        .untilAsserted(() ->
                                assertThat(h1.get("/api/v1/names")).contains(node.fullName()));
                assertThat(h1.epmesh("doctor").out()).doesNotContain("relay-port of");

                h2.dropPort(5000);

                String finding =
                        "WRONG relay-port of h2: %s:5000 cannot be reached".formatted(h2.address());
                assertThat(h1.epmesh("doctor").out()).startsWith(finding);
                assertThat(h1.epmesh("doctor", node.fullName()).out())
                        .startsWith(finding)
                        .contains("b@h2 answers there");
            }
        }
    }
}

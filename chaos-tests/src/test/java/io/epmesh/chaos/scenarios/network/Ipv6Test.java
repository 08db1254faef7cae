package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two hosts without IPv4 between them.
final class Ipv6Test {
    private static final String PREFIX = "fd00:213:77::";

    @Test
    void mesh_overIpv6Alone_findsNodesAndTheirAddresses() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            useIpv6Alone(hosts);
            Peer first = Peer.start(hosts.host(1), "gossip-address = " + PREFIX + 1);
            Peer second = Peer.start(hosts.host(2), "join = [" + PREFIX + "1]");
            first.awaitEpmd();
            second.awaitEpmd();
            try (ErlangNode node =
                    ErlangNode.start(hosts.host(2), "rabbit", 9102, "-proto_dist", "inet6_tcp")) {
                assertThat(node.fullName()).isEqualTo("rabbit@h2");
                Host h1 = hosts.host(1);
                eventually()
                        .untilAsserted(() ->
                                Mesh.checkLookup(h1, "rabbit@h2", OptionalInt.of(node.port())));
                assertThat(h1.epmdOf(PREFIX + 2).lookup("rabbit")).hasValue(node.port());
                Finished lookup = h1.epmesh("lookup", "rabbit@h2", "--format", "json").orFail();
                assertThat(lookup.json().findParents("address"))
                        .as("%s", lookup)
                        .singleElement()
                        .satisfies(answer ->
                                assertThat(answer.path("address").asString())
                                        .isEqualTo("fd00:213:77:0:0:0:0:2"));
            }
        }
    }

    /// Docker's bridge gives such a host an IPv4 address that no other host can reach.
    @Test
    void ipv4Node_onAnIpv6HostWithAnIpv4Bridge_logsAWarning(@TempDir Path libraries)
            throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            useIpv6Alone(hosts);
            Host host = hosts.host(2);
            host.run("ip", "link", "add", "docker0", "type", "veth", "peer", "name", "veth0")
                    .orFail();
            host.run("ip", "address", "add", "172.17.0.1/16", "dev", "docker0").orFail();
            host.run("ip", "link", "set", "veth0", "up").orFail();
            host.run("ip", "link", "set", "docker0", "up").orFail();
            Peer.start(hosts.host(1), "gossip-address = " + PREFIX + 1).awaitEpmd();
            Peer.start(host, "join = [" + PREFIX + "1]").awaitEpmd();
            host.epmesh("wait").orFail();
            String ebin = ErlangClient.install(libraries).toString();

            try (ErlangNode node =
                    ErlangNode.start(
                            host, "four", 9102, "-pa", ebin, "-epmd_module", "epmesh_epmd")) {
                eventually()
                        .untilAsserted(() ->
                                assertThat(node.logged())
                                        .anyMatch(it -> it.contains("listens only on IPv4")));
            }
        }
    }

    private static void useIpv6Alone(Hosts hosts) {
        for (int number = 1; number <= 2; number++) {
            Host host = hosts.host(number);
            host.run("ip", "address", "flush", "dev", "eth0").orFail();
            host.run("ip", "address", "add", PREFIX + number + "/64", "dev", "eth0", "nodad")
                    .orFail();
        }
    }
}

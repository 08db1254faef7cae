package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A mapping to a peer's host must follow that host to a new address. It must never publish
/// 127.0.1.1, to which Debian resolves a host's own name. In the first test, `app@web` runs on h2
/// without registering, and then h2 changes its address.
final class MovedMappingTest {
    private static final String MOVED = "10.213.77.102";
    private static final List<String> MAPPED =
            List.of("app@web", "noHost@h2", "imported@x", "byAddress@x", "byClient@x");

    @Test
    void hostOfAPeerMoves_mappingsFollow_andNodesReachTheMappedOne() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host caller = hosts.host(1);
            Host moving = hosts.host(2);
            hosts.forgetNames();
            hosts.write(moving, "hosts", "127.0.0.1 localhost\n127.0.1.1 h2\n");
            Workplace workplace = Workplace.of(caller);
            workplace.installClient();
            Peer.first(caller).awaitHttp();
            Peer.start(moving, "join = " + caller.address()).awaitHttp();
            eventually()
                    .untilAsserted(() ->
                            assertThat(caller.get("/api/v1/peers"))
                                    .contains("[\"%s\"]".formatted(moving.address())));
            Path data = caller.directory().resolve("data");
            String ebin = workplace.libraries().resolve("epmesh/ebin").toString();

            try (ErlangNode app =
                            ErlangNode.start(
                                    moving,
                                    "app@web",
                                    9100,
                                    "-erl_epmd_port",
                                    "9100",
                                    "-epmd_port",
                                    "14369");
                    ErlangNode client =
                            ErlangNode.start(
                                    caller,
                                    "client",
                                    9101,
                                    "-pa",
                                    ebin,
                                    "-epmd_module",
                                    "epmesh_epmd",
                                    "-hidden");
                    ErlangNode ordinary =
                            ErlangNode.start(
                                    caller,
                                    "ordinary",
                                    9102,
                                    "-kernel",
                                    "inetrc",
                                    "\"%s\"".formatted(data.resolve("inetrc.forward")),
                                    "-hidden")) {
                moving.epmesh("add-node", "app@web", "h2:9100").orFail();
                Path list =
                        Files.writeString(
                                moving.directory().resolve("list"),
                                "imported@x h2:1\nbyAddress@x %s:2\nnoHost@h2 3\n"
                                        .formatted(moving.address()));
                moving.epmesh("mappings", "import", list.toString()).orFail();
                assertThat(client.eval("epmesh:add_node(byClient@x, \"h2\", 4).")).isEqualTo("ok");
                awaitMappings(caller, moving.address());
                awaitReaches(client, app);
                awaitReaches(ordinary, app);
                for (ErlangNode node : List.of(client, ordinary)) {
                    assertThat(node.eval("erlang:disconnect_node(app@web).")).isEqualTo("true");
                }
                eventually().until(() -> app.eval("nodes(connected).").equals("[]"));

                moving.run("ip", "address", "flush", "dev", "eth0").orFail();
                moving.run("ip", "address", "add", MOVED + "/24", "dev", "eth0").orFail();

                awaitMappings(caller, MOVED);
                awaitMappings(moving, MOVED);
                awaitReaches(client, app);
                awaitReaches(ordinary, app);
                assertThat(moving.api("nodes/app@web").path("source").asString())
                        .isEqualTo("mapping");
            }
        }
    }

    @Test
    void peerAdvertisesAnotherAddress_mappingsByAddressStay_evenIfHostNameIsSet() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host reader = hosts.host(1);
            Host changed = hosts.host(2);
            String settings = "join = h1\nhost-name = h2\nadvertise = ";
            Peer.first(reader).awaitHttp();
            Peer peer = Peer.start(changed, settings + changed.address());
            peer.awaitHttp();
            awaitPeers(reader, "up", "up");
            String named = "named@" + changed.address();
            reader.epmesh("add-node", "byName@x", "h2:1").orFail();
            reader.epmesh("add-node", "byAddress@x", changed.address() + ":2").orFail();
            reader.epmesh("add-node", named, "3").orFail();

            peer.stop();
            changed.run("ip", "address", "add", MOVED + "/24", "dev", "eth0").orFail();
            Peer.start(changed, settings + MOVED).awaitHttp();

            eventually().until(() -> address(reader, "byName@x").equals(MOVED));
            assertThat(address(reader, "byAddress@x")).isEqualTo(changed.address());
            assertThat(address(reader, named)).isEqualTo(changed.address());
        }
    }

    /// A peer that already runs with the same host name must not be treated as the stopped peer's
    /// replacement, and inherit its mappings.
    @Test
    void peerWithADuplicateHostNameStops_mappingStays_untilThePeerIsReplaced() throws Exception {
        try (Hosts hosts = Hosts.start(4)) {
            Host reader = hosts.host(1);
            Host first = hosts.host(2);
            String settings = "join = h1\nhost-name = db";
            Peer.first(reader).awaitHttp();
            Peer stopping = Peer.start(first, settings);
            stopping.awaitHttp();
            awaitPeers(reader, "up", "up");
            reader.epmesh("add-node", "app@db", "1").orFail();
            Peer.start(hosts.host(3), settings).awaitHttp();
            awaitPeers(first, "up", "up", "up");
            eventually().until(() -> first.epmesh("status").out().contains("converged"));

            stopping.stop();
            awaitPeers(hosts.host(3), "up", "up", "orphaned");
            awaitPeers(reader, "up", "up", "orphaned");
            assertThat(address(reader, "app@db")).isEqualTo(first.address());

            Peer.start(hosts.host(4), settings).awaitHttp();
            awaitPeers(reader, "up", "up", "up", "left");
            assertThat(address(reader, "app@db")).isEqualTo(hosts.host(4).address());
        }
    }

    private static String address(Host host, String node) {
        return host.api("nodes/" + node).path("address").asString();
    }

    private static void awaitPeers(Host host, String... states) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host.api("peers").findValuesAsString("state"))
                                .as("peers on %s", host)
                                .containsExactlyInAnyOrder(states));
    }

    private static void awaitMappings(Host host, String address) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host.api("mappings").findParents("node"))
                                .as("mappings on %s", host)
                                .filteredOn(it -> it.path("address").asString().equals(address))
                                .extracting(it -> it.path("node").asString())
                                .containsExactlyInAnyOrderElementsOf(MAPPED));
    }

    /// Retries the ping, because nodes learn of a change some time after their peer, whether from
    /// the hosts file or through the Erlang client.
    private static void awaitReaches(ErlangNode from, ErlangNode to) {
        eventually().until(() -> from.reaches(to.fullName()));
    }
}

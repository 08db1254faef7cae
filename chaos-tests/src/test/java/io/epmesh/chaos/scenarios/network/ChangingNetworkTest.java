package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Hosts with several networks, and with networks that come late or change. Peers are not given
/// their own address unless a test says so.
final class ChangingNetworkTest {
    private static final String JOIN = "join = h1,h2";

    private static void awaitMet(Hosts hosts) {
        for (Host host : hosts.all()) {
            eventually()
                    .untilAsserted(() ->
                            assertThat(host.api("peers").findParents("id"))
                                    .as("peers on %s", host)
                                    .filteredOn(peer -> peer.path("state").asString().equals("up"))
                                    .hasSize(hosts.all().size()));
        }
    }

    private static void addNetwork(Host host, String name, String address) {
        host.run("ip", "link", "add", name, "type", "bridge").orFail();
        host.run("ip", "address", "add", address, "dev", name).orFail();
        host.run("ip", "link", "set", name, "up").orFail();
    }

    private static void move(Host host, String address) {
        host.run("ip", "address", "flush", "dev", "eth0").orFail();
        host.run("ip", "address", "add", address + "/24", "dev", "eth0").orFail();
    }

    /// Docker's bridge, and a VPN that carries everything except the traffic between the hosts.
    @Test
    void start_otherNetworksThatAreTheSameOnEachHost_areNotUsed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            for (Host host : hosts.all()) {
                addNetwork(host, "docker0", "172.17.0.1/16");
                addNetwork(host, "tun0", "10.8.0.2/24");
                host.run("ip", "route", "add", "default", "dev", "tun0").orFail();
                Peer.start(host, JOIN).awaitEpmd();
            }
            awaitMet(hosts);
            assertThat(hosts.host(1).api("peers").findParents("id"))
                    .extracting(peer -> peer.path("gossipAddress").asString())
                    .containsExactlyInAnyOrder("10.213.77.1:4370", "10.213.77.2:4370");
        }
    }

    /// JGroups caches its first list of the host's addresses, and by itself refuses to bind to an
    /// address that is added later.
    @Test
    void stack_hostGetsAnotherAddress_joinsFromThere() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            for (Host host : hosts.all()) {
                Peer.start(host, "join = h1\ngossip-stack = tcp").awaitHttp();
            }
            awaitMet(hosts);

            move(hosts.host(2), "10.213.77.52");

            awaitAddress(hosts.host(1), "10.213.77.52");
        }
    }

    private static void awaitAddress(Host observer, String address) {
        eventually()
                .untilAsserted(() ->
                        assertThat(observer.api("peers").findParents("id"))
                                .filteredOn(peer -> peer.path("state").asString().equals("up"))
                                .extracting(peer -> peer.path("gossipAddress").asString())
                                .contains(address + ":4370"));
    }

    @Test
    void networkOrInterface_withLowerAddresses_selectsThePathToTheSeed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host seed = hosts.host(1);
            Host other = hosts.host(2);
            seed.run("ip", "address", "add", "10.1.0.1/32", "dev", "eth0").orFail();
            addNetwork(other, "pods", "10.42.0.1/24");
            Peer.start(seed, "gossip-address = eth0");
            Peer.start(other, "join = h1\ngossip-address = 10.0.0.0/8\nadvertise = 10.0.0.0/8")
                    .awaitHttp();

            awaitAddress(other, seed.address());
            awaitAddress(seed, other.address());
            assertThat(seed.get("/api/v1/peers")).contains("[\"%s\"]".formatted(other.address()));
            assertThat(other.epmesh("doctor").out())
                    .contains("gossip-address: 10.0.0.0/8 selects " + other.address());
        }
    }

    @Test
    void interface_anEarlierReleaseHasSavedAnAddress_keepsThatOne() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host host = hosts.host(2);
            String former = "10.213.77.102";
            host.run("ip", "address", "add", former + "/24", "dev", "eth0").orFail();
            Peer seed = Peer.first(hosts.host(1));
            Peer peer = Peer.start(host, "join = h1\ngossip-address = " + former);
            peer.awaitHttp();
            awaitAddress(host, hosts.host(1).address());
            awaitAddress(hosts.host(1), former);
            peer.stop();

            Path kept = host.directory().resolve("data/gossip-address.kept");
            Files.writeString(kept, "eth0\n" + former + "\n");
            peer = Peer.start(host, "join = h1\ngossip-address = eth0");
            peer.awaitHttp();
            awaitAddress(host, former);

            seed.kill();
            peer.stop();
            peer.restart();
            peer.awaitHttp();
            awaitAddress(host, former);

            host.run("ip", "address", "del", former + "/24", "dev", "eth0").orFail();
            awaitAddress(host, host.address());
            assertThat(kept).doesNotExist();
        }
    }

    @Test
    void seedKnowsItsNameAsLoopback_takesTheAddressThatOthersUse() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host seed = hosts.host(1);
            addNetwork(seed, "public0", "192.0.2.7/24");
            addNetwork(seed, "public1", "198.51.100.7/24");
            seed.run("ip", "route", "add", "default", "dev", "public0").orFail();
            Path names = Files.writeString(seed.directory().resolve("names"), "127.0.1.1 h1\n");
            Peer peer = Peer.joining(seed, seed);
            peer.kill();
            peer.restartWith(names, Path.of("/etc/hosts"));
            peer.awaitHttp();
            awaitAddress(seed, "192.0.2.7");
            eventually()
                    .untilAsserted(() ->
                            assertThat(seed.run("ss", "-ltn").out())
                                    .as("without a key, only private addresses are added")
                                    .contains(seed.address())
                                    .doesNotContain("198.51.100.7"));
            assertThat(seed.epmesh("doctor").out()).doesNotContainPattern("WRONG +join");

            Peer.joining(hosts.host(2), seed).awaitHttp();

            awaitAddress(hosts.host(2), seed.address());
            assertThat(peer.log()).doesNotContain("cannot connect to");
        }
    }

    @Test
    @Tag("long")
    void seedCalledOverBothFamilies_advertisesBoth() throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host seed = hosts.host(1);
            for (int i = 1; i <= 2; i++) {
                hosts.host(i)
                        .run("ip", "address", "add", "fd63::" + i + "/64", "dev", "eth0", "nodad")
                        .orFail();
            }
            Path names = Files.writeString(seed.directory().resolve("names"), "127.0.1.1 h1\n");
            Peer peer = Peer.joining(seed, seed);
            peer.kill();
            peer.restartWith(names, Path.of("/etc/hosts"));
            peer.awaitHttp();
            Peer.start(hosts.host(2), "join = [fd63::1]:4370").awaitHttp();
            awaitAddress(hosts.host(2), "[fd63::1]");

            Peer.joining(hosts.host(3), seed).awaitHttp();

            eventually()
                    .untilAsserted(() ->
                            assertThat(hosts.host(3).epmesh("peers").out())
                                    .contains(seed.address() + ",fd63::1"));
        }
    }

    @Test
    @Tag("long")
    void interfaceAndNetwork_areAwaitedAndFollowed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host moving = hosts.host(1);
            Host other = hosts.host(2);
            moving.run("ip", "address", "flush", "dev", "eth0").orFail();
            Peer peer =
                    Peer.start(moving, JOIN + "\ngossip-address = eth0\nadvertise = 10.9.0.0/16");
            Peer.start(other, JOIN + "\ngossip-address = 10.213.0.0/16").awaitHttp();
            peer.awaitHttp();
            eventually()
                    .untilAsserted(
                            () -> assertThat(peer.log()).containsOnlyOnce("no address in eth0"));
            assertThat(moving.epmesh("doctor").out()).contains("no address in 10.9.0.0/16");

            moving.run("ip", "address", "add", "10.9.0.5/32", "dev", "lo").orFail();
            move(moving, moving.address());
            awaitAddress(other, moving.address());

            // The address in use stays, although the new ones are lower.
            moving.run("ip", "address", "add", "10.9.0.3/32", "dev", "lo").orFail();
            moving.run("ip", "address", "add", "10.9.0.4/32", "dev", "lo").orFail();
            move(moving, "10.213.77.101");
            awaitAddress(other, "10.213.77.101");
            assertThat(other.get("/api/v1/peers")).contains("[\"10.9.0.5\"]");

            moving.run("ip", "address", "del", "10.9.0.5/32", "dev", "lo").orFail();
            eventually()
                    .untilAsserted(() ->
                            assertThat(other.get("/api/v1/peers")).contains("[\"10.9.0.3\"]"));
        }
    }

    @Test
    void addressComesAfterTheStart_isUsedThen() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            for (Host host : hosts.all()) {
                host.run("ip", "address", "flush", "dev", "eth0").orFail();
            }
            Host pinned = hosts.host(2);
            List<Peer> peers =
                    List.of(
                            Peer.start(hosts.host(1), JOIN),
                            Peer.start(pinned, JOIN + "\ngossip-address = " + pinned.address()));
            peers.forEach(Peer::awaitEpmd);
            eventually()
                    .untilAsserted(() ->
                            assertThat(peers.getLast().log())
                                    .containsOnlyOnce("does not have " + pinned.address()));

            hosts.all().forEach(host -> move(host, host.address()));

            awaitMet(hosts);
        }
    }

    @Test
    void addressChanges_nodesAreFoundAtTheNewOne() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host moving = hosts.host(1);
            List<Peer> peers = List.of(Peer.start(moving, JOIN), Peer.start(hosts.host(2), JOIN));
            peers.forEach(Peer::awaitEpmd);
            awaitMet(hosts);
            try (ErlangNode node = ErlangNode.start(moving, "a", 9101)) {
                move(moving, "10.213.77.101");

                eventually()
                        .untilAsserted(() ->
                                assertThat(hosts.host(2).api("names").findParents("node"))
                                        .singleElement()
                                        .satisfies(it -> {
                                            assertThat(it.path("address").asString())
                                                    .isEqualTo("10.213.77.101");
                                            assertThat(it.path("state").asString()).isEqualTo("up");
                                        }));
                assertThat(node.fullName()).isEqualTo("a@h1");
            }
            assertThat(peers.getFirst().log()).containsOnlyOnce("reach this one at 10.213.77.101");
        }
    }
}

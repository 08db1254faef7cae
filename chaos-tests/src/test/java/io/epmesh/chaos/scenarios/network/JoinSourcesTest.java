package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.programs.NameServer;
import io.epmesh.chaos.programs.Postgres;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests discovery without a fixed seed host, against a real name server and a real database.
final class JoinSourcesTest {

    private static void awaitMet(List<Host> hosts) {
        eventually().untilAsserted(() -> checkMet(hosts));
    }

    private static void checkMet(List<Host> hosts) {
        hosts.forEach(host -> checkAreUp(host, hosts.size()));
    }

    private static void checkAreUp(Host host, int peers) {
        assertThat(host.api("peers").findParents("id"))
                .as("peers on %s", host)
                .filteredOn(peer -> peer.path("state").asString().equals("up"))
                .hasSize(peers);
    }

    private static Peer start(Host host, String join) throws IOException {
        return Peer.start(
                host, "gossip-port = %d\njoin = %s".formatted(NameServer.port(host), join));
    }

    private static List<Peer> startAtOnce(List<Host> hosts, String join) throws IOException {
        long before = System.nanoTime();
        List<Peer> peers = new ArrayList<>();
        for (Host host : hosts) {
            peers.add(start(host, join));
        }
        peers.forEach(Peer::awaitEpmd);
        long answered = System.nanoTime();
        awaitMet(hosts);
        System.out.printf(
                "%.4s started in %.1f s, met %.1f s later%n",
                join, (answered - before) / 1e9, (System.nanoTime() - answered) / 1e9);
        return peers;
    }

    private static String join(Postgres database) {
        return database.url() + "&sslmode=disable\njoin-password-file = " + database.passwordFile();
    }

    @Test
    void srv_fiveHostsWithDifferentPorts_meet() throws Exception {
        try (Hosts hosts = Hosts.start(5)) {
            var _ = new NameServer(hosts);
            startAtOnce(hosts.all(), "srv:" + NameServer.SERVICE + ",srv:_typo._tcp.fleet.test");
            assertThat(hosts.host(2).epmesh("doctor").out())
                    .contains(
                            "ok    join srv:" + NameServer.SERVICE,
                            "WRONG join srv:_typo._tcp.fleet.test: the name has no SRV record");
        }
    }

    /// A peer may start before DHCP has configured a name server. By itself, JNDI would cache the
    /// old `resolv.conf` for 300 s.
    @Test
    void srv_resolvConfChanged_isFollowed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            var _ = new NameServer(hosts);
            Host early = hosts.host(2);
            NameServer.resolvConf(early, "");
            Peer.start(hosts.host(1), "gossip-port = 20001\njoin = h1:20001").awaitEpmd();
            Peer peer = start(early, "srv:" + NameServer.SERVICE);
            eventually()
                    .untilAsserted(() -> assertThat(peer.log()).contains("no name server answers"));
            NameServer.resolvConf(early, "nameserver " + hosts.host(1).address() + "\n");
            awaitMet(hosts.all());
        }
    }

    /// By default the JVM would cache the old address for 30 s.
    @Test
    @Timed
    void dns_recordChanged_isFollowed() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            NameServer dns = new NameServer(hosts);
            Peer.first(hosts.host(2)).awaitEpmd();
            long before = dns.queries();
            Peer.start(hosts.host(1), "join = dns:" + NameServer.SEED).awaitHttp();
            eventually().untilAsserted(() -> assertThat(dns.queries()).isGreaterThan(before));
            dns.point(hosts.host(2));

            promised(Duration.ofSeconds(20)).untilAsserted(() -> checkMet(hosts.all()));
        }
    }

    @Test
    void file_fiveHosts_meet() throws Exception {
        try (Hosts hosts = Hosts.start(5)) {
            startAtOnce(hosts.all(), "file:" + hosts.host(1).directory());
        }
    }

    @Test
    void database_fiveHostsMeet_andOutliveIt() throws Exception {
        try (Hosts hosts = Hosts.start(6)) {
            Postgres database = new Postgres(hosts.host(1));
            List<Host> five = hosts.all().subList(0, 5);
            startAtOnce(five, join(database));
            database.sql("INSERT INTO epmesh_peers VALUES ('garbage', '', 'epmesh', '?', true)");
            database.stop();
            Host late = hosts.host(6);
            Peer peer = start(late, join(database));
            peer.awaitEpmd();
            eventually().untilAsserted(() -> assertThat(peer.log()).contains("refused"));
            String doctor = late.epmesh("doctor").out();
            assertThat(doctor).contains("WRONG join jdbc:postgresql://h1/postgres: Connection");
            awaitMet(five);
            database.start();
            awaitMet(hosts.all());
            assertThat(late.epmesh("doctor").out()).contains("that name no peer: 1");
            assertThat(peer.log()).containsOnlyOnce("refused.");
            assertThat(peer.log() + doctor + late.epmesh("config", "show").orFail().out())
                    .doesNotContain(Postgres.PASSWORD);
            database.stop();
        }
    }

    @Test
    @Tag("long")
    void database_allHostsReplacedAmongDeadRows_keepsMappingsAndListsTheLiving() throws Exception {
        try (Hosts hosts = Hosts.start(10)) {
            Postgres database = new Postgres(hosts.host(1));
            List<Peer> old = startAtOnce(hosts.all().subList(0, 5), join(database));
            hosts.host(1).epmesh("add-node", "kept@h9", "10.213.77.9:9001").orFail();
            database.sql(
                    """
                    INSERT INTO epmesh_peers SELECT 'uuid://' || gen_random_uuid(), '', 'epmesh',
                        '10.213.77.200:' || port, true FROM generate_series(1, 10000) AS port
                    """);
            for (int i = 0; i < 5; i++) {
                old.get(i).kill();
                start(hosts.host(6 + i), join(database)).awaitEpmd();
                awaitMet(hosts.all().subList(i + 1, i + 6));
            }
            List<Host> fresh = hosts.all().subList(5, 10);
            List<String> rows =
                    fresh.stream().map(it -> it.address() + ":" + NameServer.port(it)).toList();
            eventually()
                    .untilAsserted(() ->
                            assertThat(database.sql("SELECT ip FROM epmesh_peers LIMIT 9"))
                                    .hasSameElementsAs(rows));
            fresh.forEach(host ->
                    assertThat(host.epmesh("lookup", "kept@h9").orFail().out()).contains("9001"));
            database.stop();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50})
    @Tag("long")
    void allSources_idleMesh_trafficPerPeerIsBoundedAtAnySize(int size) throws Exception {
        try (Hosts hosts = Hosts.start(size + 1)) {
            NameServer dns = new NameServer(hosts);
            Postgres database = new Postgres(hosts.host(1));
            List<Host> fleet = hosts.all().subList(1, size + 1);
            String join =
                    "srv:%s,file:%s,%s"
                            .formatted(
                                    NameServer.SERVICE, hosts.host(1).directory(), join(database));
            for (Host host : fleet) {
                start(host, join).awaitHttp();
            }
            // Measure the steady state: wait until all peers have been up for 30 s.
            ThrowingRunnable whole = () -> checkAreUp(fleet.getFirst(), size);
            eventually().untilAsserted(() -> throughout(Duration.ofSeconds(30), whole));
            awaitMet(fleet);
            long packets = -packets(fleet);
            long queries = -dns.queries();
            long statements = -database.statements();
            throughout(Duration.ofMinutes(1), whole);
            queries += dns.queries();
            statements += database.statements();
            packets += packets(fleet);
            System.out.printf(
                    "%d peers, each in a minute: %d packets, %d DNS queries, %.1f statements%n",
                    size, packets / size, queries / size, (double) statements / size);
            assertThat(packets / size).isLessThan(600);
            assertThat(queries / size).isLessThan(60);
            assertThat(statements / size).isLessThan(20);
            database.stop();
        }
    }

    private static long packets(List<Host> hosts) {
        return hosts.stream()
                .map(host -> host.run("cat", "/sys/class/net/eth0/statistics/tx_packets").orFail())
                .mapToLong(read -> Long.parseLong(read.out().strip()))
                .sum();
    }
}

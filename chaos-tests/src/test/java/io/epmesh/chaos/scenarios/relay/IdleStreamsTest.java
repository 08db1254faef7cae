package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.BridgeNetworks.shell;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Action;
import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Measures the pause of idle streams after a break that closes no socket. Only a stream's caller
/// can dial again, so the hard case is that the target is the first to send.
///
/// The caller is in a container of h1, and three targets are in a container of h2. Erlang's own
/// ticks are ten minutes apart, so they do not help. Each limit is a second above the longest pause
/// of 0.7.0, in which every stream sent a heartbeat each second. The exception is the loss of one
/// connection, which may have to wait two more seconds for its turn among the three streams.
@Tag("timing")
final class IdleStreamsTest {
    /// Which programs come from `OLDER_PACKAGE`.
    enum Older {
        NONE,
        CALLER,
        TARGETS,
        PEERS
    }

    private static final Optional<Path> OLDER_PACKAGE =
            Optional.ofNullable(System.getenv("OLDER_PACKAGE")).map(Path::of);

    private static final int RELAY_PORT = 4372;
    private static final Duration IDLE = Duration.ofSeconds(3);
    private static final Duration OUTAGE = Duration.ofSeconds(4);

    private final List<Peer> peers = new ArrayList<>();
    private final List<ErlangNode> targets = new ArrayList<>();
    private final SoftAssertions pauses = new SoftAssertions();

    @ParameterizedTest
    @EnumSource
    void target_isTheFirstToSendAfterABreak_waitsAsLongAsWithHeartbeats(Older older)
            throws Exception {
        assumeTrue(older == Older.NONE || OLDER_PACKAGE.isPresent(), "needs OLDER_PACKAGE");
        try (Hosts hosts = Hosts.start(4)) {
            start(hosts, older);
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);

            vanish(h1, peers.get(0), "the caller's peer vanishes", 2_300);
            vanish(h2, peers.get(1), "the targets' peer vanishes", 2_100);

            sendAround("the network is cut", 1_600, () -> hosts.cut(h1, h2), hosts::heal);

            throughout(IDLE, this::checkConnected);
            dropState(h1, trunkPorts(h1));
            sendAfterDrop("a NAT forgets all connections", 3_400);

            throughout(IDLE, this::checkConnected);
            h1.dropNothing();
            dropState(h1, trunkPorts(h1).subList(0, 1));
            sendAfterDrop("a NAT forgets one connection", 5_500);
            pauses.assertAll();
        }
    }

    private void start(Hosts hosts, Older older) throws Exception {
        String launcher =
                older == Older.PEERS ? OLDER_PACKAGE.orElseThrow() + "/bin/epmesh" : Peer.LAUNCHER;
        for (int i = 1; i <= 2; i++) {
            Host host = hosts.host(i);
            BridgeNetworks.attach(host, hosts.host(i + 2));
            String settings =
                    "join = h1\ngossip-address = %s\nrelay = module\n%s"
                            .formatted(host.address(), BridgeNetworks.ALLOW);
            peers.add(Peer.startWith(launcher, host, settings));
        }
        peers.forEach(Peer::awaitEpmd);
        ErlangNode caller = node(hosts.host(3), "a", 9100, older == Older.CALLER);
        for (int i = 1; i <= 3; i++) {
            ErlangNode target = node(hosts.host(4), "b" + i, 9100 + i, older == Older.TARGETS);
            eventually().until(() -> caller.reaches(target.fullName()));
            targets.add(target);
        }
        assertThat(caller.eval("maps:get(streams, epmesh:info()).")).isEqualTo("3");
    }

    private static ErlangNode node(Host container, String name, int port, boolean isOlder)
            throws Exception {
        Path ebin =
                isOlder
                        ? OLDER_PACKAGE.orElseThrow().resolve("lib/erlang/epmesh/ebin")
                        : ErlangClient.install(container.directory().resolve(name));
        String flags = "-connect_all false -kernel dist_auto_connect once net_ticktime 2400";
        ErlangNode node =
                ErlangNode.launchWith(
                        BridgeNetworks.erl(ebin), container, name, port, flags.split(" ", -1));
        node.awaitStart();
        return node;
    }

    /// The host loses its peer and the state of all its connections, as in a crash of its kernel.
    private void vanish(Host host, Peer peer, String what, long limitMillis) throws Exception {
        shell(host, "sysctl -qw net.ipv4.tcp_orphan_retries=1");
        sendAround(
                what,
                limitMillis,
                () -> {
                    shell(host, "iptables -w -I OUTPUT ! -o lo -j DROP");
                    peer.kill();
                    String closing = "ss -Htn state fin-wait-1 state last-ack state closing";
                    eventually().until(() -> host.run(closing.split(" ", -1)).out().isEmpty());
                    peer.restart();
                    peer.awaitEpmd();
                },
                () -> shell(host, "iptables -w -F OUTPUT"));
    }

    /// The first target sends during the outage, and the others after it.
    private void sendAround(String what, long limitMillis, Action breakIt, Action repair)
            throws Exception {
        throughout(IDLE, this::checkConnected);
        long end = now() + OUTAGE.toMillis();
        breakIt.run();
        send(targets.getFirst());
        throughout(Duration.ofMillis(Math.max(0, end - now())), this::checkConnected);
        repair.run();
        long repaired = now();
        for (ErlangNode target : targets.subList(1, targets.size())) {
            send(target);
        }
        check(what, repaired, limitMillis);
    }

    private void sendAfterDrop(String what, long limitMillis) throws Exception {
        long dropped = now();
        for (ErlangNode target : targets) {
            send(target);
        }
        check(what, dropped, limitMillis);
    }

    /// Sends nothing over the streams.
    private void checkConnected() throws Exception {
        for (ErlangNode target : targets) {
            assertThat(target.eval("nodes().")).isEqualTo("[a@h3]");
        }
    }

    /// The clock of Erlang's `os:system_time(millisecond)`.
    private static long now() {
        return System.currentTimeMillis();
    }

    /// The local ports of the host's trunk connections, one for each stream.
    private static List<String> trunkPorts(Host host) {
        String list =
                "ss -Htn state established dport = :%d | awk '{ print $3 }' | sed 's/.*://'"
                        .formatted(RELAY_PORT);
        List<String> ports = host.run("sh", "-c", list).out().lines().toList();
        assertThat(ports).hasSize(3);
        return ports;
    }

    /// Drops the packets that the host receives on these connections.
    private static void dropState(Host host, List<String> ports) {
        shell(
                host,
                "iptables -w -I INPUT -p tcp -m multiport --dports %s -j DROP"
                        .formatted(String.join(",", ports)));
    }

    /// Starts a call to the caller, and records when it has been answered.
    private static void send(ErlangNode target) throws Exception {
        target.eval(
                """
                Test = self(), spawn(fun() -> Test ! {answered, \
                rpc:call(a@h3, os, system_time, [millisecond])} end).\
                """);
    }

    private void check(String what, long since, long limitMillis) throws Exception {
        List<Long> millis = new ArrayList<>();
        for (ErlangNode target : targets) {
            millis.add(Long.parseLong(target.eval("receive {answered, At} -> At end.")) - since);
        }
        System.out.printf("%s: pauses of %s ms%n", what, millis);
        pauses.assertThat(millis).as(what).allMatch(pause -> pause <= limitMillis);
    }
}

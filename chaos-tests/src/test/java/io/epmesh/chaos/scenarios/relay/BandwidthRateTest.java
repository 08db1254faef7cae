package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Measures the rate between two ordinary nodes under `epmesh slow --bandwidth`, and prints it. The
/// node `near` shares the sender's relay, and `far` is behind a second relay, with TLS between
/// them.
@Tag("timing")
final class BandwidthRateTest {
    /// The bytes per second that arrive on the node's only connection, over five seconds.
    private static final String RATE =
            """
            (fun([{_, Port}]) -> \
            Read = fun() -> {ok, [{_, Bytes}]} = inet:getstat(Port, [recv_oct]), Bytes end, \
            Before = Read(), {Micros, ok} = timer:tc(timer, sleep, [5000]), \
            (Read() - Before) * 1000000 div Micros end)(erlang:system_info(dist_ctrl)).\
            """;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static ErlangNode sender;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static List<ErlangNode> receivers;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(2);
        Path key = hosts.host(1).directory().resolve("key");
        hosts.host(1).epmesh("keys", "new", key.toString()).orFail();
        for (Host host : hosts.all()) {
            Peer.withKey(host, key, hosts.all(), "mesh-host = mesh").awaitEpmd();
        }
        sender = ErlangNode.start(hosts.host(1), "sender@mesh", 9101, "-hidden");
        receivers =
                List.of(
                        ErlangNode.start(hosts.host(1), "near@mesh", 9102, "-hidden"),
                        ErlangNode.start(hosts.host(2), "far@mesh", 9103, "-hidden"));
    }

    @AfterAll
    static void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("BandwidthRateTest");
            hosts.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 0", "500, 0", "50000, 0", "50000, 100"})
    void limit_onOneHostAndAcrossTwo_isAccurateWithinATenth(int kilobytes, int latencyMillis)
            throws Exception {
        for (ErlangNode receiver : receivers) {
            String name = receiver.fullName();
            assertThat(sender.reachesSoon(name)).isTrue();
            hosts.host(2)
                    .epmesh(
                            "slow",
                            "sender@mesh",
                            name,
                            "--bandwidth=%dkB/s".formatted(kilobytes),
                            "--latency=%dms".formatted(latencyMillis))
                    .orFail();
            int messageBytes = Math.min(10 * kilobytes, 60_000);
            sender.eval(
                    ("register(flood, spawn(fun() -> (fun F(M) -> {nobody, '%s'} ! M, F(M) end)"
                                    + "(<<0:%d/unit:8>>) end)).")
                            .formatted(name, messageBytes));

            long rate = Long.parseLong(receiver.eval(RATE));

            System.out.printf(
                    "limit %d kB/s, latency %d ms, to %s: %.1f kB/s%n",
                    kilobytes, latencyMillis, name, rate / 1e3);
            assertThat(rate).isCloseTo(1_000L * kilobytes, withinPercentage(10));
            sender.eval("exit(whereis(flood), kill).");
            hosts.host(1).epmesh("fix", "--all").orFail();
            eventually().until(() -> sender.reaches(name));
        }
    }
}

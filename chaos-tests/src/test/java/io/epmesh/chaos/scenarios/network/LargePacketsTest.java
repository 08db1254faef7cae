package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A path that silently drops large packets, as a trunk with a wrong MTU does.
final class LargePacketsTest {
    private static final String CAUSE = "large packets are lost";

    @Test
    @Timed
    void path_thatDropsLargePackets_isNamedByLogAndDoctorUntilItWorks(@TempDir Path directory)
            throws Exception {
        Path mappings = directory.resolve("mappings");
        Files.write(
                mappings,
                IntStream.range(0, 100).mapToObj(i -> "n" + i + "@far 10.1.1.1:9000").toList());
        try (Hosts hosts = Hosts.start(2)) {
            Host sender = hosts.host(1);
            Host receiver = hosts.host(2);
            receiver.run(
                            "sh",
                            "-c",
                            "iptables -w -I INPUT ! -i lo -m length --length 1301: -j DROP")
                    .orFail();
            Path key = directory.resolve("key");
            sender.epmesh("keys", "new", key.toString()).orFail();
            String settings = "key-file = " + key + "\njoin = ";
            List<Peer> peers =
                    List.of(
                            Peer.start(sender, settings + receiver.address()),
                            Peer.start(receiver, settings + sender.address()));
            peers.forEach(Peer::awaitEpmd);

            // Force large packets. Depending on the TLS library, the handshake alone may not
            // produce any.
            sender.epmesh("mappings", "import", mappings.toString()).orFail();

            String warning = receiver.address() + ": connections open, but " + CAUSE;
            eventually()
                    .untilAsserted(
                            () -> assertThat(peers.getFirst().log()).containsOnlyOnce(warning));
            assertThat(sender.epmesh("doctor").out()).contains(CAUSE, "MTU");

            receiver.dropNothing();

            // The problem must clear because the path works again, not by expiry, which takes a
            // minute.
            promised(Duration.ofSeconds(20))
                    .untilAsserted(
                            () -> assertThat(sender.get("/api/v1/status")).doesNotContain(CAUSE));
            eventually()
                    .untilAsserted(
                            () -> assertThat(receiver.get("/api/v1/mappings")).contains("n99@far"));
        }
    }
}

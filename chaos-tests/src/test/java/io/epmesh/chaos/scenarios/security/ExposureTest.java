package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What a started peer exposes to its network.
final class ExposureTest {
    @Test
    void peer_asItsOperatorStartsIt_listensWhereItShouldAndReadsNoJavaObjects() throws Exception {
        try (Hosts hosts = Hosts.start(2)) {
            Host host = hosts.host(1);
            Peer peer = Peer.first(host);
            peer.awaitEpmd();
            Peer.joining(hosts.host(2), host).awaitEpmd();
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("peers").findParents("id")).hasSize(2));

            // JGroups' diagnostics would be a UDP socket that answers anybody.
            assertThat(host.run("cat", "/proc/net/udp", "/proc/net/udp6").orFail().out().lines())
                    .as("UDP sockets")
                    .filteredOn(line -> !line.strip().startsWith("sl"))
                    .singleElement()
                    .asString()
                    .contains("0100007F:1115 "); // DNS at 127.0.0.1:4373
            assertThat(
                            host.run("cat", "/proc/net/tcp", "/proc/net/tcp6")
                                    .orFail()
                                    .out()
                                    .lines()
                                    .map(line -> line.strip().split(" +", -1))
                                    .filter(fields -> fields[3].equals("0A"))
                                    .map(fields -> Integer.parseInt(fields[1].split(":", 2)[1], 16))
                                    .distinct())
                    .as("TCP ports that are listened on")
                    .containsExactlyInAnyOrder(4369, 4370, 4371, 4373);
            Path options =
                    Stream.of(peer.commandLine().split(" "))
                            .filter(word -> word.startsWith("@"))
                            .map(word -> Path.of(word.substring(1)))
                            .findFirst()
                            .orElseThrow();
            assertThat(Files.readAllLines(options)).contains("-Djdk.serialFilter=!*");
        }
    }
}

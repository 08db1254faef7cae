package io.epmesh.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Sources;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands read `EPMESH_PEER` as the Erlang client does.
final class PeerVariableTest {
    @ParameterizedTest
    @CsvSource({"fd00::1:99, fd00::1:99, 4369", "[fd00::1]:99, fd00::1, 99", "[::1], ::1, 4369"})
    void ipv6_hasAPortOnlyAfterBrackets(String text, String host, int port) throws Exception {
        Sources none = Sources.read(Map.of(), Optional.empty(), Map.of());

        assertThat(EndpointArgument.ofPeers(none, Map.of("EPMESH_PEER", text)))
                .containsExactly(new EndpointArgument(Optional.of(host), Optional.of(port)));
    }
}

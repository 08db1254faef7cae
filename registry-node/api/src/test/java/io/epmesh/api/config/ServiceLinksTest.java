package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kubernetes sets environment variables for each service, and their names may start with
/// `EPMESH_`. They must not be read as settings.
class ServiceLinksTest {
    @ParameterizedTest
    @ValueSource(strings = {"EPMESH", "EPMESH_GOSSIP", "EPMESH_METRICS"})
    void variablesOfAService_setNoKey(String service) throws Exception {
        Sources sources =
                read(
                        Map.of(
                                service + "_SERVICE_HOST",
                                "10.96.0.7",
                                service + "_SERVICE_PORT",
                                "4369",
                                service + "_SERVICE_PORT_EPMD",
                                "4369",
                                service + "_PORT",
                                "tcp://10.96.0.7:4369",
                                service + "_PORT_4369_TCP",
                                "tcp://10.96.0.7:4369",
                                service + "_PORT_4369_TCP_ADDR",
                                "10.96.0.7",
                                service + "_PORT_4370_UDP_PORT",
                                "4370",
                                "EPMESH_RELAY_PORT",
                                "5000"));

        assertThat(Stream.of(ConfigurationKey.values()).filter(sources::has))
                .containsExactly(ConfigurationKey.RELAY_PORT);
    }

    @Test
    void mistypedPort_isStillRefused() {
        assertThatThrownBy(() -> read(Map.of("EPMESH_PORT", "4369")))
                .hasMessageContaining("unknown variable 'EPMESH_PORT'");
    }

    private static Sources read(Map<String, String> environment) throws ConfigurationException {
        return Sources.read(Map.of(), Optional.empty(), environment);
    }
}

package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class RelayTimeoutsTest {
    @Test
    void timeouts_areThoseThatTheClientIsTestedAgainst() throws IOException {
        Properties shared = new Properties();
        try (InputStream in = getClass().getResourceAsStream("/relay-timeouts.properties")) {
            shared.load(in);
        }
        assertThat(shared)
                .isEqualTo(
                        Map.of(
                                "call", "" + Connector.CALL_TIMEOUT.toMillis(),
                                "reregister", "" + Connector.REREGISTER_TIMEOUT.toMillis(),
                                "join", "" + Connector.JOIN_TIMEOUT.toMillis()));
    }
}

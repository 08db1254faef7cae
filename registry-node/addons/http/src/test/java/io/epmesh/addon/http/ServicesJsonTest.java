package io.epmesh.addon.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServicesJsonTest {
    @Test
    void dns_isThereOnlyIfItRuns() throws IOException {
        assertThat(json(Optional.empty())).isEqualTo("{\"relays\":[]}");
        assertThat(json(Optional.of("127.0.0.1:4373")))
                .isEqualTo("{\"relays\":[],\"dns\":\"127.0.0.1:4373\"}");
    }

    private static String json(Optional<String> dns) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ServicesJson.write(out, new FakeRelayMesh().history().table(), dns);
        return out.toString(UTF_8);
    }
}

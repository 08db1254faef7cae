package io.epmesh.addon.http;

import static io.epmesh.base.network.Addresses.LOOPBACK_V4;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import io.epmesh.api.Tokens;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StatusApiTest {
    @Test
    void status_peerComesUpAfterTheQuery_isListedAsSilent() throws IOException {
        FakeRelayMesh mesh = new FakeRelayMesh();
        mesh.peers = List.of(Samples.SELF, Samples.NEWCOMER);
        var anyPort = new InetSocketAddress(LOOPBACK_V4, 0);
        var health = new FakeMonitoring(new AtomicBoolean(true));
        try (HttpInterface http = LocalHttp.start(anyPort, mesh, Tokens.OPERATOR, health)) {
            URI uri = URI.create("http://127.0.0.1:" + http.address().getPort() + "/api/v1/status");
            assertThat(contentOf(uri.toURL())).containsPattern("\"silent\":\\[[^]]*\"h9\"");
        }
    }
}

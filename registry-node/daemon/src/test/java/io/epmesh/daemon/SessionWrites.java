package io.epmesh.daemon;

import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.SentMapping;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MappingValue;
import java.util.Optional;

/// Changes the mappings of a test's peer.
public final class SessionWrites {
    private SessionWrites() {}

    public static WriteOutcome addMapping(
            MeshClient client, String node, Optional<String> host, int port) {
        return client.write(
                MappingCalls.ADD,
                new SentMapping(node, new MappingValue(host, port, false, false)));
    }
}

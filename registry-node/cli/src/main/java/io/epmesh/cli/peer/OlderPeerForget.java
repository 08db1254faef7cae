package io.epmesh.cli.peer;

import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.ForgetTarget;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.events.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What `forget` must work out itself if the peer is of 0.8.0 or older.
final class OlderPeerForget {
    private OlderPeerForget() {}

    /// Predicts the peer's answer to a request to forget `name`.
    static WriteOutcome predict(String name, List<PeerEntry> peers) {
        return switch (ForgetTarget.of(name, peers)) {
            case ForgetTarget.Refused(String reason) -> new WriteOutcome.Refused(reason);
            case ForgetTarget.Found(PeerEntry found) when found.state() == PeerEntry.State.UP ->
                    new WriteOutcome.Refused(
                            "peer %s is running. To remove it, run 'epmesh leave' on its host"
                                    .formatted(found.id()));
            case ForgetTarget.Found _, ForgetTarget.Left _ -> new WriteOutcome.Done();
        };
    }

    /// How long ago the peer saw others go down, by their ids, as far as its events reach back. Its
    /// `lastHeard` may be much longer than an outage.
    static Map<String, Duration> outages(MeshClient client, Instant now)
            throws MeshClientException {
        Map<String, Duration> outages = new HashMap<>();
        for (Event event : client.events()) {
            if (event.kind().equals(Event.Kind.PEER_ORPHANED.toString())) {
                event.fields().stream()
                        .filter(it -> it.key().equals("peer"))
                        .forEach(it -> outages.put(it.value(), Duration.between(event.at(), now)));
            }
        }
        return outages;
    }
}

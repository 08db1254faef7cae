package io.epmesh.gossip;

import io.epmesh.base.network.RoundTrip;

/// The round trips from this peer to the others.
public interface RoundTrips {
    /// {@return the round trip to a peer, also if it is down; [#slowest] if none was measured}
    RoundTrip to(PeerId peer);

    /// {@return the longest round trip to a peer that is up}
    RoundTrip slowest();
}

package io.epmesh.gossip.transport;

import io.epmesh.gossip.PeerId;
import java.net.InetSocketAddress;

/// One run of a peer, and its address.
///
/// @param listens where it is dialled, resolved. Peers behind NAT may all name the same address
public record Destination(PeerId peer, long incarnation, InetSocketAddress listens) {}

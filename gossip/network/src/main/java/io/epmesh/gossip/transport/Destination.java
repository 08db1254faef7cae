package io.epmesh.gossip.transport;

import io.epmesh.gossip.PeerId;
import java.net.InetSocketAddress;

/// One incarnation of a peer, and its address.
///
/// @param listens the resolved address at which to dial the peer. Several peers behind NAT may have
///   the same address
public record Destination(PeerId peer, long incarnation, InetSocketAddress listens) {}

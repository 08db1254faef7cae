package io.epmesh.node.report;

import io.epmesh.relay.listing.CableView;

/// A cable of the mesh, as a relay reports it. A cable between two hosts is in two relays.
///
/// @param peer host of the relay
public record CableEntry(String peer, CableView cable) {}

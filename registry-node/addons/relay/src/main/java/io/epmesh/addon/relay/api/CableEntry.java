package io.epmesh.addon.relay.api;

/// A relayed connection between two nodes (a cable), as one relay reports it. A cable between two
/// hosts is reported by the relays of both.
///
/// @param peer the host of the reporting relay
public record CableEntry(String peer, CableView cable) {}

package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.PeerId;

/// An encoded message on its way to the network.
public sealed interface Packet {
    /// The message, including its header.
    Bytes bytes();

    record To(PeerId peer, Bytes bytes) implements Packet {}

    /// A message to an address where an unknown peer may be, if the network has one.
    record ToUnoccupied(Bytes bytes) implements Packet {}

    /// A message to one incarnation of a peer, even if a later one is known.
    record ToIncarnation(PeerId peer, long incarnation, Bytes bytes) implements Packet {}
}

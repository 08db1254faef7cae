package io.epmesh.gossip.wire;

import io.epmesh.gossip.Bytes;
import io.epmesh.gossip.PeerId;

/// An encoded message on its way to the network.
public sealed interface Packet {
    /// {@return the message, header included}
    Bytes bytes();

    /// A message to one peer.
    ///
    /// @param peer the receiver
    /// @param bytes the message
    record To(PeerId peer, Bytes bytes) implements Packet {}

    /// A message to an address where an unknown peer may be, if the network has one.
    ///
    /// @param bytes the message
    record ToStranger(Bytes bytes) implements Packet {}

    /// A message to one run of a peer, even if a later run is known.
    record ToRun(PeerId peer, long incarnation, Bytes bytes) implements Packet {}
}

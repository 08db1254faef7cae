package io.epmesh.gossip.replica;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.entries.Publication;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.Packet;
import java.util.List;
import java.util.Optional;

/// The output of a step of a [Replica]. The caller handles it in this order: append, send, publish,
/// answer. A step with `remoteRecords` is published before it is sent.
///
/// @param batch local writes, to be made durable and reported by [Replica#durable],
///   [Replica#refused] or [Replica#failed]
/// @param remoteRecords journal records of other peers' changes; need no sync
/// @param publication empty if nothing has changed
/// @param identityTaken another peer uses this peer's id, so this peer must take a new one
public record Ready(
        Optional<Writes.Batch> batch,
        List<Bytes> remoteRecords,
        List<Packet> packets,
        List<Writes.Answer> answers,
        Optional<Publication> publication,
        boolean identityTaken) {}

package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.table.NameTable;
import java.util.Optional;

/// Decides whether a connection to a node can be a stream, which is a relayed connection that the
/// Erlang clients at both ends can resume after a peer restarts.
///
/// @param place where the relay reaches the node; includes the node's stream port if the node is
///   registered with this peer
record StreamEligibility(FullName node, Target place, NameTable table) {
    /// Why a connection to the node cannot be a stream; empty if nothing is known to prevent it.
    Optional<NotResumableReason> obstacle() {
        if (place instanceof Target.Direct near && near.streams().isPresent()) {
            return Optional.empty();
        }
        Optional<NodeEntry> entry =
                table.lookup(node)
                        .or(() ->
                                table.lookupAssumed(node.name())
                                        .filter(_ -> place instanceof Target.ViaTrunk));
        return entry.flatMap(table::registration)
                .map(registration -> obstacle(entry.orElseThrow(), registration))
                .orElse(Optional.of(NotResumableReason.TARGET_NOT_REGISTERED));
    }

    private Optional<NotResumableReason> obstacle(NodeEntry entry, PublishedNode registration) {
        if (!table.isOwn(entry) && !TargetLocator.hasRelay(entry, table)) {
            return Optional.of(NotResumableReason.TARGET_WITHOUT_RELAY);
        }
        if (registration.has(Flag.ADOPTED) && registersAgain(entry)) {
            return Optional.of(NotResumableReason.TARGET_PEER_AWAY);
        }
        if (!registration.has(Flag.TAKES_STREAMS) || table.isOwn(entry)) {
            return Optional.of(NotResumableReason.TARGET_WITHOUT_PORT);
        }
        if (entry.state() == NodeEntry.State.ORPHANED) {
            return Optional.of(NotResumableReason.TARGET_PEER_AWAY);
        }
        return place instanceof Target.ViaTrunk
                ? Optional.empty()
                : Optional.of(NotResumableReason.TARGET_IN_OTHER_NETWORK);
    }

    /// Whether this peer has restored the node's registration after a restart, and expects the node
    /// to register again.
    boolean isAwaitedHere() {
        return obstacle().equals(Optional.of(NotResumableReason.TARGET_PEER_AWAY))
                && table.lookup(node).filter(table::isOwn).isPresent();
    }

    /// Whether the node can be expected to register again after its peer restarts. Hidden nodes and
    /// nodes with an old protocol version may never do so, and clients should not wait for them.
    private static boolean registersAgain(NodeEntry entry) {
        return entry.type() == NodeEntry.Type.NORMAL
                && entry.protocol().highestVersion() >= NodeEntry.Protocol.MODERN.highestVersion();
    }

    /// Tells the client how to connect if the target's peer stays unavailable. A direct connection
    /// is preferred, because like a stream it survives a restart of this peer. The relay is still
    /// needed if a rule applies, or if the target is in a container that only its own peer can
    /// reach.
    ///
    /// @param treatment of a cable from the client to the node; empty if the client has no name
    Endpoint.Outage outage(Optional<Treatment> treatment) {
        if (!obstacle().equals(Optional.of(NotResumableReason.TARGET_PEER_AWAY))) {
            return Endpoint.Outage.NONE;
        }
        boolean isPeerDown =
                table.lookup(node).filter(it -> it.state() == NodeEntry.State.ORPHANED).isPresent();
        return isPeerDown
                        && place instanceof Target.Direct
                        && treatment.equals(Optional.of(Treatment.OPEN))
                ? Endpoint.Outage.THEN_DIRECT
                : Endpoint.Outage.THEN_RELAY;
    }
}

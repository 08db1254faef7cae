package io.epmesh.node.cables;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeRegistration;
import io.epmesh.names.table.NameTable;
import io.epmesh.node.report.Endpoint;
import io.epmesh.relay.destination.Target;
import io.epmesh.relay.listing.NotResumableReason;
import io.epmesh.relay.policy.Treatment;
import java.util.Optional;

/// Whether a client can have a stream to a node, by what the mesh knows now.
///
/// @param place where the relay reaches the node, with its stream port if that is at this peer
record StreamEligibility(FullName node, Target place, NameTable table) {
    /// What prevents a stream; empty if the node can be asked for one.
    Optional<NotResumableReason> obstacle() {
        if (place instanceof Target.Direct near && near.streams().isPresent()) {
            return Optional.empty();
        }
        Optional<NodeEntry> entry =
                table.lookup(node)
                        .or(() ->
                                table.lookupAssumed(node.name())
                                        .filter(_ -> place instanceof Target.Tunnelled));
        return entry.flatMap(table::registration)
                .map(registration -> obstacle(entry.orElseThrow(), registration))
                .orElse(Optional.of(NotResumableReason.TARGET_NOT_REGISTERED));
    }

    private Optional<NotResumableReason> obstacle(NodeEntry entry, NodeRegistration registration) {
        if (!table.isOwn(entry) && !hasRelay(entry)) {
            return Optional.of(NotResumableReason.TARGET_WITHOUT_RELAY);
        }
        if (registration.adopted() && registersAgain(entry)) {
            return Optional.of(NotResumableReason.TARGET_PEER_AWAY);
        }
        if (!registration.takesStreams() || table.isOwn(entry)) {
            return Optional.of(NotResumableReason.TARGET_WITHOUT_PORT);
        }
        if (entry.state() == NodeEntry.State.ORPHANED) {
            return Optional.of(NotResumableReason.TARGET_PEER_AWAY);
        }
        return place instanceof Target.Tunnelled
                ? Optional.empty()
                : Optional.of(NotResumableReason.TARGET_IN_OTHER_NETWORK);
    }

    /// Whether this peer has adopted the node, and expects it to register again.
    boolean isAwaitedHere() {
        return obstacle().equals(Optional.of(NotResumableReason.TARGET_PEER_AWAY))
                && table.lookup(node).filter(table::isOwn).isPresent();
    }

    private boolean hasRelay(NodeEntry entry) {
        return entry.peer()
                .map(PeerId::parse)
                .flatMap(table::description)
                .filter(it -> it.relayPort() != 0)
                .isPresent();
    }

    /// Other nodes may stay adopted for as long as they run, so nobody should wait for them.
    private static boolean registersAgain(NodeEntry entry) {
        return entry.type() == NodeEntry.Type.NORMAL
                && entry.protocol().highestVersion() >= NodeEntry.Protocol.MODERN.highestVersion();
    }

    /// A direct connection outlives this peer too. But it would evade a rule, and only its own peer
    /// reaches a container.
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

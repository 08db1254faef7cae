package io.epmesh.core.adoption;

import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.nodes.NodeIdentity;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// A registration, as recorded for the peer's next start.
///
/// @param name short name, unique in the log
/// @param info port, type, versions and Extra, as the node sent them
/// @param creation as sent to the node, 0..2^32-1; 0 if unknown
/// @param since when it registered
/// @param source the address from which it registered
/// @param socket the inode of its listening socket, which no other socket has until the next boot;
///   empty if it is not clear which one is the node's
/// @param description the node's name and creation from a handshake; empty if none has succeeded
/// @param declined whether the node has refused a handshake, and would log another one
public record SavedNode(
        NodeName name,
        PortInfo info,
        long creation,
        Instant since,
        InetAddress source,
        OptionalLong socket,
        Optional<SelfDescription> description,
        boolean declined) {
    public static SavedNode of(NodeRecord node) {
        Registration registration = node.registration();
        NodeIdentity identity = node.identity();
        String shortName = node.name().withoutHost().value();
        return new SavedNode(
                node.name(),
                registration.info(),
                registration.creation(),
                registration.since(),
                registration.source(),
                node.socket(),
                identity.host()
                        .filter(_ -> identity.isVerified())
                        .map(host -> new SelfDescription(shortName, host, identity.creation())),
                node.naming() == Naming.DECLINED);
    }

    SavedNode withSocket(OptionalLong inode) {
        return new SavedNode(name, info, creation, since, source, inode, description, declined);
    }

    SavedNode withDescription(SelfDescription self) {
        return new SavedNode(name, info, creation, since, source, socket, Optional.of(self), false);
    }

    /// Converts this saved registration to a record for the table of nodes. Its state is
    /// `UNDECIDED` until the restarted peer has checked that the node still runs.
    public NodeRecord undecided(boolean isInOtherNamespace) {
        Naming naming = description.isPresent() ? Naming.NAMED : Naming.UNASKED;
        return new NodeRecord(
                new Registration(0, name, info, creation, since, source),
                isInOtherNamespace,
                RegistrationState.UNDECIDED,
                declined ? Naming.DECLINED : naming,
                description
                        .map(it -> NodeIdentity.verified(it.host(), it.creation()))
                        .orElse(NodeIdentity.assumed(creation)),
                socket,
                Optional.empty());
    }
}

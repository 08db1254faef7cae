package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;

/// All that is known about one node of this host.
///
/// @param registration the node's latest registration; `id` and `since` stay the same when the node
///   registers again
/// @param isInOtherNamespace whether the node is in another network namespace, whose sockets we
///   cannot see
/// @param socket the inode of the node's listening socket, if that socket could be identified
/// @param boundTo the only address at which the node listens, if that is known
public record NodeRecord(
        Registration registration,
        boolean isInOtherNamespace,
        RegistrationState state,
        Naming naming,
        NodeIdentity identity,
        OptionalLong socket,
        Optional<InetAddress> boundTo) {
    /// The state of a node's registration.
    public enum RegistrationState {
        /// The connection on which the node registered is open.
        HELD,
        /// The node registered before this peer started. It has no connection, but a check has
        /// proven that it is alive.
        ADOPTED,
        /// The node registered before this peer started, and may still be alive. Lookups do not
        /// find it, but its name stays reserved and its registration time is kept.
        UNDECIDED
    }

    /// The progress in learning a node's full name. EPMD's request has only the short name, so the
    /// peer probes the node's port for the rest.
    public enum Naming {
        UNASKED,
        /// The first probe is in progress.
        BEING_ASKED,
        /// The node has not answered a probe so far, or probing it is not allowed.
        UNANSWERED,
        NAMED,
        /// The node has refused a probe. It is not asked again, because it would log each attempt.
        DECLINED
    }

    public NodeName name() {
        return registration.name();
    }

    public int port() {
        return registration.info().port();
    }

    InetSocketAddress endpoint() {
        return new InetSocketAddress(registration.source(), port());
    }

    /// Whether lookups find the node.
    public boolean isListed() {
        return state != RegistrationState.UNDECIDED;
    }

    /// Whether the first probe for the node's full name has yet to finish, so that the name may
    /// soon be known.
    public boolean isPending() {
        return naming == Naming.UNASKED || naming == Naming.BEING_ASKED;
    }

    /// Whether the node registers again after losing its EPMD connection. C nodes, JInterface and
    /// OTP 22 or older never do.
    boolean canRegisterAgain() {
        return registration.info().isBeam() && registration.info().highestVersion() >= 6;
    }

    NodeRecord with(Registration value) {
        return new NodeRecord(value, isInOtherNamespace, state, naming, identity, socket, boundTo);
    }

    NodeRecord with(RegistrationState value) {
        return new NodeRecord(
                registration, isInOtherNamespace, value, naming, identity, socket, boundTo);
    }

    NodeRecord with(Naming value) {
        return new NodeRecord(
                registration, isInOtherNamespace, state, value, identity, socket, boundTo);
    }

    NodeRecord with(NodeIdentity value) {
        return new NodeRecord(
                registration, isInOtherNamespace, state, naming, value, socket, boundTo);
    }

    NodeRecord withSocket(OptionalLong value) {
        return new NodeRecord(
                registration, isInOtherNamespace, state, naming, identity, value, boundTo);
    }

    NodeRecord at(InetAddress value) {
        return new NodeRecord(
                registration,
                isInOtherNamespace,
                state,
                naming,
                identity,
                socket,
                Optional.of(value));
    }
}

package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;

/// All that is known about one node of this host.
///
/// @param registration its latest one; id and age stay the same for the node's life
/// @param isInOtherNamespace whether it is in another network namespace, whose sockets we cannot
///   see
/// @param socket the inode of its listening socket, if it is clear which one that is
/// @param boundTo the only address at which it listens, if that is known
public record NodeRecord(
        Registration registration,
        boolean isInOtherNamespace,
        Tenure tenure,
        Naming naming,
        Identity identity,
        OptionalLong socket,
        Optional<InetAddress> boundTo) {
    /// Why a node has its name.
    public enum Tenure {
        /// Its connection is open.
        HELD,
        /// It registered before this peer started, and is proven to be alive.
        ADOPTED,
        /// It registered before this peer started, and may be alive. Lookups do not find it, but
        /// its name and age are reserved.
        UNDECIDED
    }

    /// How far we are with a node's full name.
    public enum Naming {
        UNASKED,
        /// The first probe is open.
        BEING_ASKED,
        /// It has not answered so far, or may not be asked.
        UNANSWERED,
        NAMED,
        /// It has refused a probe, and would log each further one.
        DECLINED
    }

    public NodeName name() {
        return registration.name();
    }

    public int port() {
        return registration.info().port();
    }

    InetSocketAddress place() {
        return new InetSocketAddress(registration.source(), port());
    }

    /// Whether lookups find the node.
    public boolean isListed() {
        return tenure != Tenure.UNDECIDED;
    }

    /// Whether its full name is worth waiting for.
    public boolean isPending() {
        return naming == Naming.UNASKED || naming == Naming.BEING_ASKED;
    }

    /// C nodes, JInterface and OTP 22 or older never register a second time.
    boolean canReturn() {
        return registration.info().isBeam() && registration.info().highestVersion() >= 6;
    }

    NodeRecord with(Registration value) {
        return new NodeRecord(value, isInOtherNamespace, tenure, naming, identity, socket, boundTo);
    }

    NodeRecord with(Tenure value) {
        return new NodeRecord(
                registration, isInOtherNamespace, value, naming, identity, socket, boundTo);
    }

    NodeRecord with(Naming value) {
        return new NodeRecord(
                registration, isInOtherNamespace, tenure, value, identity, socket, boundTo);
    }

    NodeRecord with(Identity value) {
        return new NodeRecord(
                registration, isInOtherNamespace, tenure, naming, value, socket, boundTo);
    }

    NodeRecord withSocket(OptionalLong value) {
        return new NodeRecord(
                registration, isInOtherNamespace, tenure, naming, identity, value, boundTo);
    }

    NodeRecord at(InetAddress value) {
        return new NodeRecord(
                registration,
                isInOtherNamespace,
                tenure,
                naming,
                identity,
                socket,
                Optional.of(value));
    }
}

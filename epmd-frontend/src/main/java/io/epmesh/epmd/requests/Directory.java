package io.epmesh.epmd.requests;

import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The peer behind the server, which answers lookups of other names than its own. Every method is
/// called on the event loop `epmd`, must not block, and answers from memory. An exception is a bug:
/// it is logged, and the connection is closed.
public interface Directory {

    /// Looks up a name that is not registered here: any full name, or a short one without a
    /// registration.
    ///
    /// @param name as asked for
    /// @param remote the client's address
    /// @param local the address of this host that the client asked
    /// @return the answer; its Extra may carry an address
    Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local);

    /// Whether [#redirect] answers lookups between two addresses, instead of the registrations and
    /// [#lookup].
    ///
    /// @param remote the client's address
    /// @param local the address of this host that the client asks
    /// @return whether it does; false by default
    default boolean redirects(InetAddress remote, InetAddress local) {
        return false;
    }

    /// Whether [#redirect] answers a lookup because the answer is not known yet.
    ///
    /// @param name as asked for
    /// @param remote the client's address
    /// @return whether it does; false by default
    default boolean defers(NodeName name, InetAddress remote) {
        return false;
    }

    /// Answers a lookup for which [#redirects] or [#defers] is true, as soon as it can.
    ///
    /// @param name as asked for
    /// @param registered the registration of this server that has the short name
    /// @param remote the client's address
    /// @param local the address of this host that the client asked
    /// @return completes with the answer, on any thread; a failure is a bug
    default CompletionStage<Optional<PortInfo>> redirect(
            NodeName name,
            Optional<Registration> registered,
            InetAddress remote,
            InetAddress local) {
        return CompletableFuture.completedFuture(
                registered.map(Registration::info).or(() -> lookup(name, remote, local)));
    }

    /// The names to list in NAMES at an address that has its own.
    ///
    /// @param local the address of this host that the client asked
    /// @return empty if it has none; NAMES then lists this host's
    default Optional<List<NamedPort>> namesAt(InetAddress local) {
        return Optional.empty();
    }

    /// Names to list after those of [#namesAt], which take a while to find.
    ///
    /// @param local an address that has its own names
    /// @return completes on any thread, and a failure is a bug; empty if there are none to wait for
    default Optional<CompletionStage<List<NamedPort>>> moreNamesAt(InetAddress local) {
        return Optional.empty();
    }

    /// The host part of nodes that register at an address.
    ///
    /// @param local the address of this host that they use
    /// @return empty if the address does not tell
    default Optional<String> hostAt(InetAddress local) {
        return Optional.empty();
    }

    /// A local KILL_REQ was granted and answered. The server runs until it is closed.
    void stopRequested();
}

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

/// The server's interface to the rest of the peer, which answers lookups of names that are not
/// registered with this server. Every method is called on the event loop `epmd`, must not block,
/// and answers from memory. An exception is a bug: it is logged, and the connection is closed.
public interface Directory {

    /// Looks up a name that is not registered here: any full name, or a short one without a
    /// registration.
    ///
    /// @param name as asked for
    /// @param remote the client's address
    /// @param local the address of this host that the client asked
    /// @return the answer; its Extra may carry an address
    Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local);

    /// Whether all lookups from this client at this local address go to [#redirect], instead of
    /// being answered from the registrations and [#lookup].
    ///
    /// @param remote the client's address
    /// @param local the address of this host to which the client connected
    /// @return false by default
    default boolean redirects(InetAddress remote, InetAddress local) {
        return false;
    }

    /// Whether this lookup must be answered asynchronously by [#redirect], because the answer is
    /// not known yet.
    ///
    /// @param name the requested name
    /// @param remote the client's address
    /// @return false by default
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

    /// The names for a NAMES reply at a local address that stands in for another host, and
    /// therefore has a separate list of names.
    ///
    /// @param local the address of this host to which the client connected
    /// @return empty for an ordinary address; NAMES then lists this host's registrations
    default Optional<List<NamedPort>> namesAt(InetAddress local) {
        return Optional.empty();
    }

    /// Further names for a NAMES reply, which are found asynchronously and listed after those of
    /// [#namesAt].
    ///
    /// @param local an address for which [#namesAt] returns a list
    /// @return completes on any thread, and a failure is a bug; empty if there are no further names
    default Optional<CompletionStage<List<NamedPort>>> moreNamesAt(InetAddress local) {
        return Optional.empty();
    }

    /// The host part of the names of nodes that register at a local address.
    ///
    /// @param local the address of this host to which the nodes connect
    /// @return empty if the address is not assigned to a particular host name
    default Optional<String> hostAt(InetAddress local) {
        return Optional.empty();
    }

    /// A local KILL_REQ was granted and answered. The server runs until it is closed.
    void stopRequested();
}

package io.epmesh.core.session;

import io.epmesh.api.session.Rights;
import io.epmesh.api.session.SessionHello;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PublishedNode;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// What the handlers know of one session. Owned by its event loop.
public final class Session {
    /// Where a client runs.
    public enum Origin {
        THIS_HOST,
        /// Another address that `register-allow` admits, usually a container on this host.
        CONTAINER,
        OTHER_HOST
    }

    final SessionHello hello;
    final Registrar registrar;
    final Watches watches;

    Rights rights;

    /// The right answer to the last challenge, until the client has answered.
    Optional<String> expectedProof = Optional.empty();

    /// The client's registration, granted or pending.
    Optional<SessionRegistration> registration = Optional.empty();

    /// The state that the client has last reported for its node.
    Optional<ClusterState> cluster = Optional.empty();

    /// The node for which this session reports, although it does not hold the registration.
    Optional<PublishedNode> reportsFor = Optional.empty();

    /// The name under which the client has last asked to register. The log reads it on any thread.
    volatile Optional<String> registeredAs = Optional.empty();

    final ChangeLog changes;

    private final Channel channel;
    private final InetAddress remote;
    private final Origin origin;
    private final Mesh mesh;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    Session(
            Channel channel,
            SessionHello hello,
            Rights rights,
            Registrar registrar,
            Mesh mesh,
            Watches watches) {
        this.channel = channel;
        this.remote = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        this.hello = hello;
        this.rights = rights;
        this.registrar = registrar;
        this.mesh = mesh;
        this.watches = watches;
        boolean isCommand = hello.node().isEmpty() && !hello.answersStopQuery();
        this.changes =
                isCommand
                        ? ChangeLog.ofCommand("a command at " + Addresses.text(remote))
                        : ChangeLog.of(this::erlangCaller);
        if (rights == Rights.READER) {
            origin = registrar.mayRegister() ? Origin.CONTAINER : Origin.OTHER_HOST;
        } else {
            origin = Origin.THIS_HOST;
        }
    }

    public Channel channel() {
        return channel;
    }

    public InetAddress remote() {
        return remote;
    }

    public Origin origin() {
        return origin;
    }

    /// {@return the name in the client's hello; empty if it has no full name yet}
    public Optional<String> node() {
        return FullName.read(hello.node()).map(FullName::toString);
    }

    /// {@return whether the client has registered a stream port}
    public boolean takesStreams() {
        return registration.filter(SessionRegistration::takesStreams).isPresent();
    }

    /// {@return a stage that completes on the event loop when the session ends}
    public CompletionStage<Void> ended() {
        return ended;
    }

    /// Finds a node, as [Mesh#lookup] does, at an address that the client can use.
    public Optional<NodeEntry> lookup(String node) {
        return mesh.lookup(node).map(this::reachable);
    }

    /// See [Mesh#pendingName].
    public Optional<CompletionStage<Void>> pendingName(String node) {
        return mesh.pendingName(node);
    }

    /// Gives an entry an address that the client can use; see
    /// [io.epmesh.names.table.NameTable#forRemoteClient]. A client that has reached this peer
    /// through a port published on its loopback reaches the nodes there too.
    NodeEntry reachable(NodeEntry listed) {
        NodeEntry entry = mesh.withDoubt(listed);
        return origin != Origin.THIS_HOST
                        && hello.isOverNetwork()
                        && channel.localAddress() instanceof InetSocketAddress asked
                ? mesh.history().table().forRemoteClient(entry, asked.getAddress())
                : entry;
    }

    private String erlangCaller() {
        String name = node().or(() -> registeredAs).map(it -> "the node " + it).orElse("a node");
        return name + " at " + Addresses.text(remote);
    }

    void end() {
        if (!ended.isDone()) {
            changes.close();
        }
        watches.close();
        ended.complete(null);
        registration.ifPresent(SessionRegistration::end);
    }
}

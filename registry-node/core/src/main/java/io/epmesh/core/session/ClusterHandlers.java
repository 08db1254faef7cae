package io.epmesh.core.session;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.base.system.ClientProcess;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PublishedNode;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Answers [NodeCalls#CLUSTER]. Only a node's own process may report for it, or any local user
/// could take the node out of its cluster.
record ClusterHandlers(Mesh mesh) {
    /// Runs the search for a session's process, which takes milliseconds.
    private static final Executor SEARCH = Thread.ofVirtual().name("find-process")::start;

    void addTo(Handlers handlers) {
        handlers.add(NodeCalls.CLUSTER, this::report);
    }

    private void report(NodeCalls.Report report, SessionReply<Nothing> reply) {
        Session session = reply.session();
        session.cluster = report.state();
        Optional<String> held = session.registration.flatMap(SessionRegistration::heldName);
        if (held.isPresent()) {
            mesh.localNodes().report(held.get(), session.cluster);
            reply.now(Nothing.NOTHING);
        } else if (session.origin() != Session.Origin.THIS_HOST) {
            reply.fail(
                    ErrorCode.NOT_ALLOWED,
                    "this node is not registered at a peer, so the mesh cannot mark it. Run a peer"
                            + " on its host, or stop the node to take it out of its cluster.");
        } else {
            FullName.read(report.node())
                    .flatMap(it -> mesh.localNodes().find(it.name()))
                    .ifPresentOrElse(
                            node -> reportFor(node, reply),
                            () ->
                                    reply.fail(
                                            ErrorCode.REFUSED, "this node is not registered yet."));
        }
    }

    /// Takes the report of a node that has registered through Erlang's own epmd module.
    private void reportFor(PublishedNode node, SessionReply<Nothing> reply) {
        Session session = reply.session();
        if (session.reportsFor.filter(it -> isSame(it, node)).isPresent()) {
            publish(node, session.cluster);
            reply.now(Nothing.NOTHING);
            return;
        }
        reply.when(
                CompletableFuture.supplyAsync(() -> isProcessOf(node, session), SEARCH),
                isOwn -> {
                    if (!isOwn) {
                        reply.fail(
                                ErrorCode.NOT_ALLOWED,
                                "the peer cannot tell that this is the registered node. Start it"
                                        + " with -epmd_module epmesh_epmd.");
                        return;
                    }
                    session.reportsFor = Optional.of(node);
                    publish(node, session.cluster);
                    session.ended()
                            .thenRun(() ->
                                    publish(node, session.cluster.filter(ClusterState::isDrained)));
                    reply.now(Nothing.NOTHING);
                });
    }

    private void publish(PublishedNode node, Optional<ClusterState> state) {
        OwnNodes nodes = mesh.localNodes();
        if (nodes.find(node.name()).filter(it -> isSame(it, node)).isPresent()) {
            nodes.report(node.name(), state);
        }
    }

    private static boolean isSame(PublishedNode one, PublishedNode other) {
        return one.name().equals(other.name()) && one.port() == other.port();
    }

    private static boolean isProcessOf(PublishedNode node, Session session) {
        return ClientProcess.listeningPorts(
                        (InetSocketAddress) session.channel().remoteAddress(),
                        (InetSocketAddress) session.channel().localAddress(),
                        Set.of(node.port()))
                .contains(node.port());
    }
}

package io.epmesh.core.session;

import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Status;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.core.mesh.Mesh;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Answers the [PeerCalls].
///
/// @param settings what `config show` prints now
record PeerHandlers(Mesh mesh, Supplier<List<Setting>> settings, RefusedNodes refused) {
    void addTo(Handlers handlers) {
        handlers.list(PeerCalls.LIST, _ -> mesh.peers());
        handlers.add(PeerCalls.STATUS, (_, reply) -> status(reply));
        handlers.write(PeerCalls.FORGET, (it, log) -> log.forgot(it, mesh.forget(checked(it))));
        handlers.write(PeerCalls.CHECK_FORGET, (it, _) -> mesh.checkForget(checked(it)));
        handlers.add(PeerCalls.LEAVE, (_, reply) -> leave(reply));
        handlers.list(PeerCalls.CONFIG, _ -> settings.get().iterator());
        handlers.now(PeerCalls.PING, (_, _) -> Nothing.NOTHING);
        handlers.now(PeerCalls.READINESS, (host, _) -> mesh.readiness(host).with(refused.list()));
        handlers.now(PeerCalls.KNOWS_MESH, (_, _) -> mesh.knowsMesh());
    }

    /// The status of a large mesh is long, so it is sent only when the socket has room.
    private void status(SessionReply<Status> reply) {
        reply.announceDelay(mesh.slowestLink());
        reply.when(
                mesh.status(),
                status -> {
                    Iterator<Status> one = List.of(status).iterator();
                    reply.retained(status, new ListParts<>(one, _ -> true, 1, (_, _) -> status));
                });
    }

    private static String checked(String peer) {
        if (peer.isBlank()) {
            throw new IllegalArgumentException(
                    "peer: '' (expected: an id, a prefix of an id, or a host name)");
        }
        return peer;
    }

    private void leave(SessionReply<Nothing> reply) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        reply.written(mesh.leave(answered), _ -> Nothing.NOTHING).thenAccept(answered::complete);
    }
}

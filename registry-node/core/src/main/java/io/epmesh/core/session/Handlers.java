package io.epmesh.core.session;

import io.epmesh.api.session.Call;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.gossip.WriteOutcome;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The table of the handlers for all [Call]s. Owned by the event loop of the sessions.
///
/// A handler runs on that loop and must not block. It reports an invalid argument by throwing an
/// [IllegalArgumentException], whose message goes to the client.
public final class Handlers {
    /// Large entries per frame, such as peers, mappings and settings.
    private static final int PER_PART = 16;

    private final Map<Integer, Entry<?, ?>> byType = new HashMap<>();

    /// A call and its handler.
    public static final class Entry<Q, A> {
        final Call<Q, A> call;
        final BiConsumer<Q, SessionReply<A>> handler;
        BiFunction<Q, Session, Optional<CompletionStage<Void>>> pending =
                (_, _) -> Optional.empty();

        private Entry(Call<Q, A> call, BiConsumer<Q, SessionReply<A>> handler) {
            this.call = call;
            this.handler = handler;
        }

        /// Delays the handler until the stage that `wait` returns, if any, has completed. This
        /// applies to requests that do not wait for the barrier.
        public void after(BiFunction<Q, Session, Optional<CompletionStage<Void>>> wait) {
            pending = wait;
        }
    }

    /// Adds a handler that answers through a [SessionReply].
    public <Q, A> Entry<Q, A> add(Call<Q, A> call, BiConsumer<Q, SessionReply<A>> handler) {
        Entry<Q, A> entry = new Entry<>(call, handler);
        if (byType.putIfAbsent(call.type(), entry) != null) {
            throw new IllegalStateException("two calls have the type " + call.type());
        }
        return entry;
    }

    /// Adds a handler that returns its answer at once.
    public <Q, A> Entry<Q, A> now(Call<Q, A> call, BiFunction<Q, Session, A> handler) {
        return add(call, (request, reply) -> reply.now(handler.apply(request, reply.session())));
    }

    /// Adds a handler that returns a list, which is read only as fast as the client takes it.
    public <Q, T> void list(Call<Q, Part<T>> call, Function<Q, Iterator<T>> handler) {
        add(call, (request, reply) -> reply.parts(ListParts.of(handler.apply(request), PER_PART)));
    }

    /// Adds a handler that changes the mesh, and reports the change to the session's log.
    public <Q> void write(
            Call<Q, Nothing> call,
            BiFunction<Q, ChangeLog, CompletionStage<WriteOutcome>> handler) {
        add(
                call,
                (request, reply) ->
                        reply.written(
                                handler.apply(request, reply.session().changes),
                                _ -> Nothing.NOTHING));
    }

    Optional<Entry<?, ?>> find(int type) {
        return Optional.ofNullable(byType.get(type));
    }
}

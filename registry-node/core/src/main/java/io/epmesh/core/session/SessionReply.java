package io.epmesh.core.session;

import io.epmesh.api.session.Call;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.WriteOutcome;
import io.netty.channel.ChannelHandlerContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The means to answer one request. Owned by the session's event loop.
public final class SessionReply<A> {
    private final Call<?, A> call;
    private final long number;
    private final MeshSessionHandler handler;
    private final ChannelHandlerContext context;

    SessionReply(
            Call<?, A> call,
            long number,
            MeshSessionHandler handler,
            ChannelHandlerContext context) {
        this.call = call;
        this.number = number;
        this.handler = handler;
        this.context = context;
    }

    public Session session() {
        return handler.session;
    }

    /// {@return the number that the client gave its request}
    public long number() {
        return number;
    }

    public void now(A answer) {
        handler.output.write(call.encodeAnswer(number, answer));
    }

    /// See [SessionOutput#announceDelay].
    void announceDelay(RoundTrip slowest) {
        handler.output.announceDelay(number, slowest);
    }

    public void fail(ErrorCode code, String text) {
        fail(Failure.of(code, text));
    }

    void fail(Failure failure) {
        handler.output.write(failure.encode(number));
    }

    /// Answers when a stage has completed: always in a later task of the event loop, even if it is
    /// complete already. If the stage fails, the client gets an error.
    ///
    /// @param answer calls another method of this class
    /// @return completes after `answer` has run
    public <T> CompletionStage<Void> when(CompletionStage<T> stage, Consumer<T> answer) {
        Runnable answered = handler.countInFlight(context);
        CompletableFuture<Void> done = new CompletableFuture<>();
        stage.whenComplete((value, failure) ->
                context.executor()
                        .execute(() -> {
                            try {
                                if (failure == null) {
                                    answer.accept(value);
                                } else {
                                    fail(Answers.failed(failure));
                                }
                            } catch (RuntimeException bug) {
                                fail(Answers.bug(bug));
                            }
                            done.complete(null);
                            answered.run();
                        }));
        return done;
    }

    /// Answers when a write has ended, with an error unless it is done.
    CompletionStage<Void> written(
            CompletionStage<WriteOutcome> write, Function<WriteOutcome.Done, A> answer) {
        return when(write, outcome -> ifDone(outcome, done -> now(answer.apply(done))));
    }

    /// Runs `answer` if a write is done, and otherwise answers with an error.
    public void ifDone(WriteOutcome outcome, Consumer<WriteOutcome.Done> answer) {
        switch (outcome) {
            case WriteOutcome.Done done -> answer.accept(done);
            case WriteOutcome.Refused(String reason) -> fail(ErrorCode.REFUSED, reason);
            case WriteOutcome.Unknown(String reason) -> fail(ErrorCode.OUTCOME_UNKNOWN, reason);
        }
    }

    /// Answers in parts, each built when the socket has room; see [ListParts].
    public void parts(Supplier<Optional<A>> parts) {
        handler.output.send(number, frames(parts), handler.countInFlight(context));
    }

    /// Like [#parts], for a large result that stays in memory until it is sent. The number of such
    /// results is limited.
    public void retained(Object result, Supplier<Optional<A>> parts) {
        handler.output.send(number, result, frames(parts), handler.countInFlight(context));
    }

    /// Answers again after each change of the mesh, until the client ends the watch.
    void watch(Supplier<Optional<A>> updates) {
        session().watches.begin(number, frames(updates), context.executor());
    }

    /// {@return whether the client has sent nothing but this request}
    public boolean isOnlyRequest() {
        return handler.hasOnlyOneRequest();
    }

    /// Ends the session, but leaves its connection open, unread and without handlers. The caller
    /// must write the answer itself.
    public void detach() {
        handler.detach(context);
    }

    private Supplier<Optional<Frame>> frames(Supplier<Optional<A>> parts) {
        return () -> parts.get().map(it -> call.encodeAnswer(number, it));
    }
}

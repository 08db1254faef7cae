package io.epmesh.node.session.server;

import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.ErrorCode;
import java.lang.System.Logger.Level;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Turns the results and failures of the mesh into answers.
final class Answers {
    private static final System.Logger LOG = System.getLogger(Answers.class.getName());

    private Answers() {}

    static <T> Supplier<Optional<Answer>> parts(
            Iterator<T> all, int max, BiFunction<Boolean, List<T>, Answer> answer) {
        return new ListParts<>(all, _ -> true, max, answer);
    }

    static Supplier<Optional<Answer>> one(Answer answer) {
        return parts(List.of(answer).iterator(), 1, (_, only) -> only.getFirst());
    }

    static Answer answer(WriteOutcome result) {
        return switch (result) {
            case WriteOutcome.Done _ -> new Answer.Done();
            case WriteOutcome.Refused(String reason) ->
                    Answer.Failure.of(ErrorCode.REFUSED, reason);
            case WriteOutcome.Unknown(String reason) ->
                    Answer.Failure.of(ErrorCode.OUTCOME_UNKNOWN, reason);
        };
    }

    static Answer removal(WriteOutcome result) {
        return result instanceof WriteOutcome.Done(boolean changed)
                ? new Answer.Removed(changed)
                : answer(result);
    }

    static Answer failed(Throwable failure) {
        return UnavailableException.reason(failure)
                .<Answer>map(reason -> Answer.Failure.of(ErrorCode.REFUSED, reason))
                .orElseGet(() -> bug(failure));
    }

    static Answer bug(Throwable failure) {
        LOG.log(Level.ERROR, "mesh session: a request failed", failure);
        return Answer.Failure.of(ErrorCode.INTERNAL, "internal error in the peer; see its log");
    }
}

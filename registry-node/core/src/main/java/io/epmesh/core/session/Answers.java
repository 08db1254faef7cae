package io.epmesh.core.session;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.gossip.UnavailableException;
import java.lang.System.Logger.Level;

/// Turns the exceptions of handlers into answers.
final class Answers {
    private static final System.Logger LOG = System.getLogger(Answers.class.getName());

    private Answers() {}

    static Failure failed(Throwable failure) {
        return UnavailableException.reason(failure)
                .map(reason -> Failure.of(ErrorCode.REFUSED, reason))
                .orElseGet(() -> bug(failure));
    }

    static Failure bug(Throwable failure) {
        LOG.log(Level.ERROR, "mesh session: a request failed", failure);
        return Failure.of(ErrorCode.INTERNAL, "internal error in the peer; see its log");
    }
}

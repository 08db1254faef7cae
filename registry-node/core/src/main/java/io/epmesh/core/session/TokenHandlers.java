package io.epmesh.core.session;

import io.epmesh.api.config.Operator;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Rights;
import io.epmesh.api.session.TokenCalls;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.UUID;

/// Answers the [TokenCalls].
record TokenHandlers(Operator operator) {
    void addTo(Handlers handlers) {
        handlers.now(TokenCalls.CHALLENGE, (_, session) -> challenge(session));
        handlers.now(TokenCalls.PROVE, TokenHandlers::check);
    }

    private TokenCalls.Challenge challenge(Session session) {
        var _ = operator.save(); // the refusal of the write reports a failure
        var terms =
                new TokenCalls.Terms(
                        operator.token(),
                        UUID.randomUUID().toString(),
                        (InetSocketAddress) session.channel().remoteAddress(),
                        (InetSocketAddress) session.channel().localAddress());
        session.expectedProof = Optional.of(terms.clientsProof());
        return new TokenCalls.Challenge(
                operator.file().toString(), terms.nonce(), terms.peersProof());
    }

    private static Nothing check(String proof, Session session) {
        if (session.expectedProof.filter(it -> TokenCalls.isSame(it, proof)).isPresent()) {
            session.rights = Rights.OPERATOR;
        }
        session.expectedProof = Optional.empty();
        return Nothing.NOTHING;
    }
}

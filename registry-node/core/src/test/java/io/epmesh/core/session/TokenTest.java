package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Tokens;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.TokenCalls;
import io.epmesh.core.mesh.FakeMesh;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests which proofs give a session the right to write.
class TokenTest {
    private static final String TOKEN = Tokens.OPERATOR.token();

    private final FakeMesh mesh = new FakeMesh();
    @AutoClose private final SessionServer server = new SessionServer(mesh, List.of());
    @AutoClose private final RegisteringClient client = new RegisteringClient(server.port());

    TokenTest() throws IOException {}

    @Test
    void proof_ofTheToken_allowsWrites() throws IOException {
        TokenCalls.Challenge challenge = challenge();
        TokenCalls.Terms terms = terms(TOKEN, challenge, client);

        assertThat(challenge.file()).isEqualTo(Tokens.OPERATOR.file().toString());
        assertThat(challenge.proof()).isEqualTo(terms.peersProof());
        assertThat(forgetAfter(terms.clientsProof())).isEqualTo(Nothing.NOTHING);
    }

    @Test
    void proof_ofAnotherToken_isRefused() throws IOException {
        assertRefused(terms("another-token-of-16", challenge(), client).clientsProof());
    }

    @Test
    void proof_thatThePeerHasSent_isRefused() throws IOException {
        assertRefused(challenge().proof());
    }

    @Test
    void proof_withoutAChallenge_isRefused() throws IOException {
        assertRefused("");
    }

    @Test
    void proof_forAnEarlierChallenge_isRefused() throws IOException {
        String proof = terms(TOKEN, challenge(), client).clientsProof();
        var _ = challenge();

        assertRefused(proof);
    }

    /// A program between a client and the peer can pass the challenge on, and the proof back.
    @Test
    void proof_thatWasMadeOnAnotherConnection_isRefused() throws IOException {
        try (RegisteringClient other = new RegisteringClient(server.port())) {
            assertRefused(terms(TOKEN, challenge(), other).clientsProof());
        }
    }

    private void assertRefused(String proof) throws IOException {
        assertThat(forgetAfter(proof))
                .isInstanceOfSatisfying(
                        Failure.class,
                        it -> assertThat(it.text()).isEqualTo(Tokens.OPERATOR.refusal()));
        assertThat(mesh.writes).isEmpty();
    }

    private Object forgetAfter(String proof) throws IOException {
        var _ = client.ask(Request.of(TokenCalls.PROVE, proof));
        return client.ask(Request.of(PeerCalls.FORGET, "h2"));
    }

    private TokenCalls.Challenge challenge() throws IOException {
        return (TokenCalls.Challenge) client.ask(Request.of(TokenCalls.CHALLENGE));
    }

    private static TokenCalls.Terms terms(
            String token, TokenCalls.Challenge challenge, RegisteringClient of) {
        return new TokenCalls.Terms(
                token,
                challenge.nonce(),
                (InetSocketAddress) of.socket().getLocalSocketAddress(),
                (InetSocketAddress) of.socket().getRemoteSocketAddress());
    }
}

package io.epmesh.api.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldWriter;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The requests by which a client gets the right to write, without sending the token.
///
/// The peer names the token's file, and proves first that it knows the content. So a listener that
/// names any other file gets nothing that was computed from it. A proof covers the addresses of
/// both ends, so it is worthless on any other connection.
public final class TokenCalls {
    private static final Codec<Challenge> CHALLENGE_CODEC =
            new Codec<>(
                    (out, it) -> out.string(it.file).string(it.nonce).string(it.proof),
                    in -> new Challenge(in.string("file"), in.string("nonce"), in.string("proof")));

    public static final Call<Nothing, Challenge> CHALLENGE =
            Call.of(24, Rights.LOCAL, Codec.EMPTY, CHALLENGE_CODEC);

    /// Sends the client's proof. After a wrong one, the session can still read.
    public static final Call<String, Nothing> PROVE =
            Call.of(25, Rights.LOCAL, Codec.text("proof"), Codec.EMPTY);

    /// The answer to [#CHALLENGE].
    ///
    /// @param file has the token, on the peer's host
    /// @param proof the peer's
    public record Challenge(String file, String nonce, String proof) {}

    /// What the proofs of one session cover.
    public record Terms(
            String token, String nonce, InetSocketAddress client, InetSocketAddress peer) {
        public String peersProof() {
            return proof('P');
        }

        public String clientsProof() {
            return proof('C');
        }

        /// HMAC-MD5, since an Erlang release may lack the application crypto. HMAC does not depend
        /// on collision resistance, which MD5 has lost.
        private String proof(char side) {
            FieldWriter message = new FieldWriter().u8(side).string(nonce);
            for (InetSocketAddress end : new InetSocketAddress[] {client, peer}) {
                message.bytes(Bytes.wrap(end.getAddress().getAddress())).u16(end.getPort());
            }
            try {
                byte[] key = MessageDigest.getInstance("MD5").digest(token.getBytes(UTF_8));
                Mac mac = Mac.getInstance("HmacMD5");
                mac.init(new SecretKeySpec(key, "HmacMD5"));
                return HexFormat.of().formatHex(mac.doFinal(message.toArray()));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JDK has HMAC-MD5", e);
            }
        }
    }

    private TokenCalls() {}

    /// Compares two proofs in constant time.
    public static boolean isSame(String proof, String other) {
        return MessageDigest.isEqual(proof.getBytes(UTF_8), other.getBytes(UTF_8));
    }
}

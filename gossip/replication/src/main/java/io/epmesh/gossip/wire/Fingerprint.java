package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.FieldWriter;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// 64-bit fingerprints of single facts. Those of a set are added (modulo 2^64), so a change needs
/// no pass over the set. Sums are used instead of XOR, where a fact that is counted twice by
/// mistake would vanish. Truncated SHA-256 makes equal sums mean equal sets, unless a holder of the
/// mesh's key forges them.
public final class Fingerprint {
    private static final ThreadLocal<MessageDigest> SHA_256 =
            ThreadLocal.withInitial(Fingerprint::sha256);

    private Fingerprint() {}

    public static long of(FieldWriter fact) {
        return ByteBuffer.wrap(SHA_256.get().digest(fact.toArray())).getLong();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}

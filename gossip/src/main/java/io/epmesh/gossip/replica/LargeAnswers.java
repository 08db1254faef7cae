package io.epmesh.gossip.replica;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Header;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Remembers answers in many parts that are still on their way. A peer that repeats a request, and
/// holds the same state as before, is still waiting. A further copy would only delay the answer and
/// block the link, so it gets none for as long as a slow link takes. Owned by the gossip thread.
final class LargeAnswers {
    /// For a link of 1 MiB/s. A slower one carries a few copies.
    private static final long NANOS_PER_BYTE = 1_000;

    /// Limit for all of them together. Beyond it, peers must ask again later.
    static final long BYTES = Limits.MESSAGE_BYTES;

    /// @param incarnation of the asker, since a restarted one has lost what it was sent
    /// @param owner of the entries; empty for the mappings
    private record Request(PeerId requester, long incarnation, Optional<PeerId> owner) {}

    /// @param held what the asker already had
    private record Sent(Object held, long bytes, long until) {}

    private final Map<Request, Sent> sent = new HashMap<>();

    /// Whether to answer; if so, the answer counts as sent.
    ///
    /// @param owner of the requested entries; empty for the mappings
    /// @param held what the asker says it already has
    /// @param bytes approximate size of the answer
    boolean maySend(Header requester, Optional<PeerId> owner, Object held, long bytes, long now) {
        if (bytes <= Limits.PART_BYTES) {
            return true;
        }
        sent.values().removeIf(one -> one.until() - now <= 0);
        Request request = new Request(requester.sender(), requester.beat().incarnation(), owner);
        Sent before = sent.get(request);
        long all = sent.values().stream().mapToLong(Sent::bytes).sum();
        boolean isRepeat = before != null && before.held().equals(held);
        if (isRepeat || (all > 0 && all + bytes > BYTES)) {
            return false;
        }
        sent.put(request, new Sent(held, bytes, now + bytes * NANOS_PER_BYTE));
        return true;
    }
}

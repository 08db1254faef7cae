package io.epmesh.gossip.replica;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Header;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Tracks multi-part answers that are still in flight. A peer that repeats a pull with the same
/// state is still waiting for the first answer. A second copy would only delay it and block the
/// link, so none is sent for as long as a slow link needs. Owned by the gossip thread.
final class LargeAnswers {
    /// Assumes a link of 1 MiB/s. A slower link gets a few duplicates.
    private static final long NANOS_PER_BYTE = 1_000;

    /// Limit for all answers in flight. Beyond it, peers must pull again later.
    static final long BYTES = Limits.MESSAGE_BYTES;

    /// @param incarnation of the requester, since a restarted one has lost what it was sent
    /// @param owner of the entries; empty for the mappings
    private record Request(PeerId requester, long incarnation, Optional<PeerId> owner) {}

    /// @param held what the requester already had
    private record Sent(Object held, long bytes, long until) {}

    private final Map<Request, Sent> sent = new HashMap<>();

    /// Whether to answer; if so, the answer counts as sent.
    ///
    /// @param owner of the requested entries; empty for the mappings
    /// @param held what the requester says it already has
    /// @param bytes approximate size of the answer
    boolean maySend(Header requester, Optional<PeerId> owner, Object held, long bytes, long now) {
        if (bytes <= Limits.PART_BYTES) {
            return true;
        }
        sent.values().removeIf(one -> one.until() - now <= 0);
        Request request =
                new Request(requester.sender(), requester.heartbeat().incarnation(), owner);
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

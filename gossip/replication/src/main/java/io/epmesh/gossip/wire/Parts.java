package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Part;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Splits large messages into parts and reassembles them. A message is accepted whole or not at
/// all. Owned by the gossip thread.
public final class Parts {
    /// How long to wait for the next part of a message. Then the message is dropped, and peers that
    /// need it pull again.
    static final long TIMEOUT_NANOS = 5_000_000_000L;

    /// Invariant: the stream that has waited longest for a part comes first.
    private final Map<Stream, Reassembly> streams = new LinkedHashMap<>(16, 0.75f, true);

    private long nextStream = 1;
    private long bytesHeld;

    private record Stream(PeerId sender, long incarnation, long number) {}

    private static final class Reassembly {
        /// Bytes that an empty slot takes.
        private static final int SLOT_BYTES = 8;

        final @Nullable Bytes[] slices;

        long lastPartAt;

        int missing;

        /// Size of the slices that are here.
        int bytes;

        Reassembly(int count) {
            this.slices = new Bytes[count];
            this.missing = count;
        }

        int held() {
            return bytes + slices.length * SLOT_BYTES;
        }
    }

    List<Part> split(byte[] message) {
        int size = Limits.PART_BYTES;
        int count = (message.length + size - 1) / size;
        List<Part> parts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] slice =
                    Arrays.copyOfRange(message, i * size, Math.min((i + 1) * size, message.length));
            parts.add(new Part(nextStream, i, count, Bytes.wrap(slice)));
        }
        nextStream++;
        return parts;
    }

    /// Stores a slice. Returns the whole message once it is complete.
    public Optional<byte[]> collect(Message.Header header, Part part, long now) {
        Stream stream =
                new Stream(header.sender(), header.heartbeat().incarnation(), part.stream());
        Reassembly reassembly = streams.get(stream);
        if (reassembly == null) {
            reassembly = new Reassembly(part.count());
            streams.put(stream, reassembly);
            bytesHeld += reassembly.held();
        }
        reassembly.lastPartAt = now;
        if (reassembly.slices.length != part.count()) {
            throw new MalformedException(
                    "parts: %d (expected: %d)".formatted(part.count(), reassembly.slices.length));
        }
        if (reassembly.slices[part.index()] != null) {
            return Optional.empty(); // a duplicate
        }
        reassembly.slices[part.index()] = part.slice();
        reassembly.missing--;
        reassembly.bytes += part.slice().length();
        bytesHeld += part.slice().length();
        if (reassembly.bytes > Limits.MESSAGE_BYTES || bytesHeld > Limits.REASSEMBLY_BYTES) {
            drop(stream, reassembly);
            throw new MalformedException(
                    "message in parts: %d bytes, %d held (expected: <= %d, <= %d)"
                            .formatted(
                                    reassembly.bytes,
                                    bytesHeld,
                                    Limits.MESSAGE_BYTES,
                                    Limits.REASSEMBLY_BYTES));
        }
        if (reassembly.missing > 0) {
            return Optional.empty();
        }
        drop(stream, reassembly);
        ByteBuffer whole = ByteBuffer.allocate(reassembly.bytes);
        for (Bytes slice : reassembly.slices) {
            if (slice != null) {
                whole.put(slice.unsafeArray());
            }
        }
        return Optional.of(whole.array());
    }

    /// Drops messages whose next part is overdue.
    public void expire(long now) {
        Iterator<Reassembly> oldestFirst = streams.values().iterator();
        while (oldestFirst.hasNext()) {
            Reassembly reassembly = oldestFirst.next();
            if (now - reassembly.lastPartAt < TIMEOUT_NANOS) {
                return;
            }
            bytesHeld -= reassembly.held();
            oldestFirst.remove();
        }
    }

    private void drop(Stream stream, Reassembly reassembly) {
        streams.remove(stream);
        bytesHeld -= reassembly.held();
    }
}

package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.WriterId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads big-endian values from bytes. Each length is checked against its limit and the remaining
/// bytes before anything is allocated. Not thread-safe.
public final class WireReader {
    private final ByteBuffer in;

    public WireReader(byte[] bytes) {
        this.in = ByteBuffer.wrap(bytes);
    }

    /// Reads one element of a list.
    interface Element<T> {
        T read(WireReader in) throws MalformedMessageException;
    }

    public int u8() throws MalformedMessageException {
        need(1);
        return in.get() & 0xff;
    }

    int u16() throws MalformedMessageException {
        need(2);
        return in.getShort() & 0xffff;
    }

    long u32() throws MalformedMessageException {
        need(4);
        return in.getInt() & 0xffff_ffffL;
    }

    long i64() throws MalformedMessageException {
        need(8);
        return in.getLong();
    }

    /// A count, which is never negative.
    long count64(String what) throws MalformedMessageException {
        long value = i64();
        if (value < 0) {
            throw new MalformedMessageException(what + ": " + value + " (expected: >= 0)");
        }
        return value;
    }

    Bytes bytes(int limit) throws MalformedMessageException {
        int length = u16();
        if (length > limit) {
            throw new MalformedMessageException(
                    "length: " + length + " (expected: <= " + limit + ")");
        }
        return raw(length);
    }

    Bytes raw(int length) throws MalformedMessageException {
        need(length);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }

    /// Reads a 32-bit length, then the bytes.
    byte[] slice() throws MalformedMessageException {
        long length = u32();
        if (length > in.remaining()) {
            throw new MalformedMessageException(
                    "length: " + length + " (expected: <= " + in.remaining() + ")");
        }
        return raw((int) length).unsafeArray();
    }

    boolean hasMore() {
        return in.hasRemaining();
    }

    Bytes rest() throws MalformedMessageException {
        return raw(in.remaining());
    }

    PeerId peer() throws MalformedMessageException {
        return new PeerId(i64(), i64());
    }

    WriterId writer() throws MalformedMessageException {
        return new WriterId(i64(), i64());
    }

    Dot dot() throws MalformedMessageException {
        return new Dot(writer(), counter());
    }

    long counter() throws MalformedMessageException {
        long counter = i64();
        if (counter < 1) {
            throw new MalformedMessageException("counter: " + counter + " (expected: >= 1)");
        }
        return counter;
    }

    Key key() throws MalformedMessageException {
        return new Key(u16(), bytes(Limits.KEY_BYTES));
    }

    /// Reads a 32-bit count, then that many elements of at least `elementBytes` each.
    <T> List<T> list(int limit, int elementBytes, Element<T> element)
            throws MalformedMessageException {
        long count = u32();
        if (count > limit || count * elementBytes > in.remaining()) {
            throw new MalformedMessageException(
                    "count: %d (expected: <= %d, and %d bytes each in the %d left)"
                            .formatted(count, limit, elementBytes, in.remaining()));
        }
        List<T> elements = new ArrayList<>((int) count);
        for (int i = 0; i < count; i++) {
            elements.add(element.read(this));
        }
        return elements;
    }

    private void need(int bytes) throws MalformedMessageException {
        if (in.remaining() < bytes) {
            throw new MalformedMessageException(
                    "bytes left: " + in.remaining() + " (expected: >= " + bytes + ")");
        }
    }
}

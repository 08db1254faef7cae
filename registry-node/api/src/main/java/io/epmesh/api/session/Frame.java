package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.MalformedException;
import java.nio.ByteBuffer;

/// One frame of a session:
///
/// ```
/// +-----------+--------+------------+------+
/// | length:32 | type:8 | request:32 | body |   length counts all after itself
/// +-----------+--------+------------+------+
/// ```
///
/// @param type of the body, 0..255
/// @param request number that ties an answer to its request, 0..2^32-1
/// @param body the fields; its position and content must not change
public record Frame(int type, long request, ByteBuffer body) {
    public static final int LENGTH_BYTES = 4;

    /// An answer's type is the type of its [Call] plus this number.
    static final int ANSWER = 128;

    static final int WELCOME = 128;
    public static final int DELAY = 250;
    static final int SHUTDOWN = 251;
    static final int LEFT = 252;
    static final int STOP_QUERY = 253;
    public static final int WARNING = 254;
    public static final int ERROR = 255;

    /// The length of a frame with an empty body: its type and request number.
    static final int MIN_LENGTH = 5;

    /// Longest frame to a peer. The limit keeps untrusted clients from filling the peer's memory.
    public static final int MAX_REQUEST = 1 << 16;

    /// Longest frame from a peer.
    public static final int MAX_ANSWER = 1 << 20;

    /// Validates the length of a frame, and returns it.
    ///
    /// @throws MalformedException unless `length` is between [#MIN_LENGTH] and `max`
    public static int checkLength(int length, int max) {
        if (length < MIN_LENGTH || length > max) {
            throw new MalformedException(
                    "length: %d (expected: %d..%d)"
                            .formatted(length & 0xffff_ffffL, MIN_LENGTH, max));
        }
        return length;
    }

    /// Reads what follows the length field.
    public static Frame decode(ByteBuffer bytes) {
        int type = bytes.get() & 0xff;
        long request = bytes.getInt() & 0xffff_ffffL;
        byte[] body = new byte[bytes.remaining()];
        bytes.get(body);
        return new Frame(type, request, ByteBuffer.wrap(body));
    }

    /// @throws MalformedException if the frame has another type
    FieldReader fields(int expectedType) {
        if (type != expectedType) {
            throw new MalformedException("type: %d (expected: %d)".formatted(type, expectedType));
        }
        return new FieldReader(body.duplicate());
    }

    public boolean fits() {
        return body.remaining() <= MAX_ANSWER - MIN_LENGTH;
    }

    public byte[] encode() {
        return ByteBuffer.allocate(LENGTH_BYTES + MIN_LENGTH + body.remaining())
                .putInt(MIN_LENGTH + body.remaining())
                .put((byte) type)
                .putInt((int) request)
                .put(body.duplicate())
                .array();
    }
}

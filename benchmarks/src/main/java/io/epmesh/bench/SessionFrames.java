package io.epmesh.bench;

import java.nio.ByteBuffer;

/// Frames of the mesh session that benchmarks send to peers; `docs/internals/mesh-protocol.md` has
/// their fields.
final class SessionFrames {
    private static final byte MAPPINGS = 4;
    private static final byte WATCH = 32;
    private static final byte[] HELLO = {0, 13, 77, 0, 1, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0};

    private SessionFrames() {}

    /// Opens a session and watches all names.
    static ByteBuffer watch() {
        return opening(16).put(frame(WATCH, (byte) 0, (byte) 0)).flip();
    }

    /// Opens a session and asks for all mappings a number of times.
    static ByteBuffer mappings(int times) {
        ByteBuffer all = opening(times * 9);
        for (int i = 0; i < times; i++) {
            all.put(frame(MAPPINGS));
        }
        return all.flip();
    }

    private static ByteBuffer opening(int more) {
        return ByteBuffer.allocate(HELLO.length + more).put(HELLO);
    }

    /// Builds a frame. The request id is always 1, because the answers need not be told apart.
    private static ByteBuffer frame(byte type, byte... body) {
        ByteBuffer frame = ByteBuffer.allocate(9 + body.length);
        return frame.putInt(5 + body.length).put(type).putInt(1).put(body).flip();
    }
}

package io.epmesh.api.session;

import io.epmesh.api.report.Staleness;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Codec for the frames of a session that belong to no [Call]. Together they are the authority for
/// `docs/internals/mesh-protocol.md`.
///
/// The first frame of a session has the format of an EPMD request:
///
/// ```
/// +--------+----+-----------------------------------------------------------+
/// | len:16 | 77 | min:16 max:16 node:string token:string features:32        |
/// +--------+----+-----------------------------------------------------------+
/// ```
///
/// The others use [Frame].
public final class MeshCodec {
    /// Opcode of the hello, `M`.
    public static final int OPCODE = 77;

    /// The only protocol version.
    public static final int VERSION = 1;

    private MeshCodec() {}

    /// Encodes the first frame with its length.
    public static byte[] encodeHello(SessionHello hello) {
        byte[] body =
                new FieldWriter()
                        .u8(OPCODE)
                        .u16(hello.minVersion())
                        .u16(hello.maxVersion())
                        .string(hello.node())
                        .string(hello.token())
                        .u32(hello.features())
                        .toArray();
        return ByteBuffer.allocate(2 + body.length).putShort((short) body.length).put(body).array();
    }

    /// Decodes the body of the first frame, opcode first.
    public static SessionHello decodeHello(ByteBuffer body) {
        FieldReader fields = new FieldReader(body);
        int opcode = fields.u8("opcode");
        if (opcode != OPCODE) {
            throw new MalformedException("opcode: %d (expected: %d)".formatted(opcode, OPCODE));
        }
        return new SessionHello(
                fields.u16("min"),
                fields.u16("max"),
                fields.string("node"),
                fields.string("token"),
                fields.u32("features"));
    }

    public static Frame encodeWelcome(Welcome welcome) {
        return new Frame(
                Frame.WELCOME,
                0,
                new FieldWriter()
                        .u16(welcome.version())
                        .string(welcome.peer())
                        .string(welcome.mesh())
                        .string(welcome.software())
                        .u32(welcome.features())
                        .toBuffer());
    }

    public static Welcome decodeWelcome(Frame frame) {
        FieldReader fields = frame.fields(Frame.WELCOME);
        return new Welcome(
                fields.u16("version"),
                fields.string("peer"),
                fields.string("mesh"),
                fields.string("software"),
                fields.u32("features"));
    }

    public static Frame encodeStopQuery() {
        return new Frame(Frame.STOP_QUERY, 0, ByteBuffer.allocate(0));
    }

    /// Encodes the notice that this peer has left the mesh.
    public static Frame encodeLeft() {
        return new Frame(Frame.LEFT, 0, ByteBuffer.allocate(0));
    }

    /// Encodes the notice that this peer stops because its host shuts down.
    public static Frame encodeShutdown() {
        return new Frame(Frame.SHUTDOWN, 0, ByteBuffer.allocate(0));
    }

    /// Encodes the notice that an answer may take this long from now, because of a slow link to
    /// another peer.
    public static Frame encodeDelay(long number, Duration time) {
        return new Frame(Frame.DELAY, number, new FieldWriter().u32(time.toMillis()).toBuffer());
    }

    public static Duration decodeDelay(Frame frame) {
        return Duration.ofMillis(frame.fields(Frame.DELAY).u32("millis"));
    }

    /// Encodes the warning that precedes an answer if the peer's data may be out of date.
    public static Frame encodeWarning(long number, Staleness staleness) {
        FieldWriter out =
                new FieldWriter()
                        .bool(staleness.caughtUp())
                        .list(staleness.unreached(), FieldWriter::string)
                        .string(staleness.sentence());
        return new Frame(Frame.WARNING, number, out.toBuffer());
    }

    public static Staleness decodeWarning(Frame frame) {
        FieldReader in = frame.fields(Frame.WARNING);
        Staleness staleness =
                new Staleness(in.bool("caughtUp"), in.list("unreached", it -> it.string("host")));
        var _ = in.string("text"); // for clients that print the warning as it is
        return staleness;
    }
}

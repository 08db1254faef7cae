package io.epmesh.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// Checks that a cable begins like a connection between two nodes. The source sends one message and
/// waits, and the target is silent until it answers. Owned by the event loop.
///
/// ```
///             source                        target
/// clear text  send_name                     length:16 's' status
/// TLS         22 3 minor:8 length:16 1 …    22 3 …                   RFC 8446, section 5.1
/// ```
///
/// A target may also answer with one TLS alert, by which `doctor` recognizes a node with TLS.
final class HandshakeCheck {
    /// What the bytes so far mean.
    enum Verdict {
        /// Nothing new may pass yet.
        INCOMPLETE,
        /// The source's message may pass.
        NAME,
        /// The source's message may pass, if the target may be reached with TLS.
        CLIENT_HELLO,
        /// The target's alert may pass, and nothing after it.
        ALERT,
        /// Everything may pass from now on.
        ANSWER,
        /// This is another protocol.
        FOREIGN
    }

    private static final int ALERT_RECORD = 21;
    private static final int HANDSHAKE_RECORD = 22;
    private static final int TLS_MAJOR = 3;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int MAX_RECORD_BYTES = RECORD_HEADER_BYTES + (16 << 10);
    private static final int CLIENT_HELLO_TYPE = 1;
    private static final int ALERT_BYTES = RECORD_HEADER_BYTES + 2;

    private static final List<String> STATUSES =
            Stream.of("ok", "ok_simultaneous", "nok", "not_allowed", "alive")
                    .map(status -> "\0" + (char) (1 + status.length()) + "s" + status)
                    .toList();

    /// This status continues with the name that the source gets, so its length varies.
    private static final String NAMED = "snamed:";

    /// Enough for the longest status.
    private static final int ANSWER_BYTES = 32;

    private final ByteBuf opening = Unpooled.buffer(0, SendName.MAX_BYTES + 1);
    private final ByteBuf answer = Unpooled.buffer(0, ANSWER_BYTES);
    private long openingBytes;
    private Verdict opened = Verdict.INCOMPLETE;

    /// Judges the next bytes of the source, without consuming them.
    Verdict fromSource(ByteBuf bytes) {
        if (opened != Verdict.INCOMPLETE) {
            return Verdict.FOREIGN;
        }
        openingBytes += bytes.readableBytes();
        append(bytes, opening);
        if (opening.getByte(0) == HANDSHAKE_RECORD) {
            opened = clientHello();
        } else if (!SendName.isIncomplete(opening)) {
            opened = SendName.name(opening).isPresent() ? Verdict.NAME : Verdict.FOREIGN;
        }
        return opened;
    }

    private Verdict clientHello() {
        if (openingBytes <= RECORD_HEADER_BYTES) {
            return Verdict.INCOMPLETE;
        }
        int size = RECORD_HEADER_BYTES + opening.getUnsignedShort(3);
        if (opening.getByte(1) != TLS_MAJOR
                || opening.getByte(RECORD_HEADER_BYTES) != CLIENT_HELLO_TYPE
                || size > MAX_RECORD_BYTES
                || openingBytes > size) {
            return Verdict.FOREIGN;
        }
        return openingBytes == size ? Verdict.CLIENT_HELLO : Verdict.INCOMPLETE;
    }

    /// Judges the next bytes of the target, without consuming them.
    Verdict fromTarget(ByteBuf bytes) {
        if (opened != Verdict.NAME && opened != Verdict.CLIENT_HELLO) {
            return Verdict.FOREIGN;
        }
        append(bytes, answer);
        if (answer.readableBytes() < 2) {
            return Verdict.INCOMPLETE;
        }
        boolean isTls = answer.getByte(1) == TLS_MAJOR;
        if (isTls && answer.getByte(0) == ALERT_RECORD) {
            return alert();
        }
        if (opened == Verdict.NAME) {
            return status(answer.toString(StandardCharsets.ISO_8859_1));
        }
        return isTls && answer.getByte(0) == HANDSHAKE_RECORD ? Verdict.ANSWER : Verdict.FOREIGN;
    }

    private Verdict alert() {
        if (answer.readableBytes() < ALERT_BYTES) {
            return Verdict.INCOMPLETE;
        }
        return answer.readableBytes() == ALERT_BYTES ? Verdict.ALERT : Verdict.FOREIGN;
    }

    private static Verdict status(String start) {
        String message = start.substring(2);
        if (STATUSES.stream().anyMatch(start::startsWith) || message.startsWith(NAMED)) {
            return Verdict.ANSWER;
        }
        return STATUSES.stream().anyMatch(it -> it.startsWith(start)) || NAMED.startsWith(message)
                ? Verdict.INCOMPLETE
                : Verdict.FOREIGN;
    }

    private static void append(ByteBuf bytes, ByteBuf start) {
        int length = Math.min(bytes.readableBytes(), start.maxWritableBytes());
        start.writeBytes(bytes, bytes.readerIndex(), length);
    }
}

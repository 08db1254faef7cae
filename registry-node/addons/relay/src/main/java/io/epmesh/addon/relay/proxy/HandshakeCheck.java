package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// Checks that a relayed connection starts with an Erlang distribution handshake or a TLS
/// handshake, so that the relay cannot be used to reach other services. The source must send
/// exactly one message and wait, and the target must not speak first. Confined to the event loop.
///
/// ```
///             source                        target
/// clear text  send_name                     length:16 's' status
/// TLS         22 3 minor:8 length:16 1 …    22 3 …                   RFC 8446, section 5.1
/// ```
///
/// A target may also answer with one TLS alert, which `epmesh doctor` uses to recognize a node with
/// TLS.
final class HandshakeCheck {
    /// The result of checking the bytes received so far.
    enum HandshakeState {
        /// More bytes are needed before anything further may be forwarded.
        INCOMPLETE,
        /// The source sent a valid `send_name` message, which may be forwarded.
        NAME,
        /// The source sent a TLS ClientHello, which may be forwarded if TLS to the target is
        /// allowed.
        CLIENT_HELLO,
        /// The target sent a TLS alert. The alert may be forwarded, but nothing after it.
        ALERT,
        /// The target sent a valid answer, so all data may be forwarded from now on.
        ANSWER,
        /// The bytes are not an expected handshake, so the connection must be rejected.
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

    /// The prefix of the status that assigns a dynamic node name to the source. The name follows,
    /// so this status has no fixed length.
    private static final String NAMED = "snamed:";

    /// Enough for the longest status.
    private static final int ANSWER_BYTES = 32;

    private final ByteBuf opening = Unpooled.buffer(0, SendName.MAX_BYTES + 1);
    private final ByteBuf answer = Unpooled.buffer(0, ANSWER_BYTES);
    private long openingBytes;
    private HandshakeState opened = HandshakeState.INCOMPLETE;

    /// Checks the next bytes from the source, without consuming them.
    HandshakeState fromSource(ByteBuf bytes) {
        if (opened != HandshakeState.INCOMPLETE) {
            return HandshakeState.FOREIGN;
        }
        openingBytes += bytes.readableBytes();
        append(bytes, opening);
        if (opening.getByte(0) == HANDSHAKE_RECORD) {
            opened = clientHello();
        } else if (!SendName.isIncomplete(opening)) {
            opened =
                    SendName.name(opening).isPresent()
                            ? HandshakeState.NAME
                            : HandshakeState.FOREIGN;
        }
        return opened;
    }

    private HandshakeState clientHello() {
        if (openingBytes <= RECORD_HEADER_BYTES) {
            return HandshakeState.INCOMPLETE;
        }
        int size = RECORD_HEADER_BYTES + opening.getUnsignedShort(3);
        if (opening.getByte(1) != TLS_MAJOR
                || opening.getByte(RECORD_HEADER_BYTES) != CLIENT_HELLO_TYPE
                || size > MAX_RECORD_BYTES
                || openingBytes > size) {
            return HandshakeState.FOREIGN;
        }
        return openingBytes == size ? HandshakeState.CLIENT_HELLO : HandshakeState.INCOMPLETE;
    }

    /// Checks the next bytes from the target, without consuming them.
    HandshakeState fromTarget(ByteBuf bytes) {
        if (opened != HandshakeState.NAME && opened != HandshakeState.CLIENT_HELLO) {
            return HandshakeState.FOREIGN;
        }
        append(bytes, answer);
        if (answer.readableBytes() < 2) {
            return HandshakeState.INCOMPLETE;
        }
        boolean isTls = answer.getByte(1) == TLS_MAJOR;
        if (isTls && answer.getByte(0) == ALERT_RECORD) {
            return alert();
        }
        if (opened == HandshakeState.NAME) {
            return status(answer.toString(StandardCharsets.ISO_8859_1));
        }
        return isTls && answer.getByte(0) == HANDSHAKE_RECORD
                ? HandshakeState.ANSWER
                : HandshakeState.FOREIGN;
    }

    private HandshakeState alert() {
        if (answer.readableBytes() < ALERT_BYTES) {
            return HandshakeState.INCOMPLETE;
        }
        return answer.readableBytes() == ALERT_BYTES
                ? HandshakeState.ALERT
                : HandshakeState.FOREIGN;
    }

    private static HandshakeState status(String start) {
        String message = start.substring(2);
        if (STATUSES.stream().anyMatch(start::startsWith) || message.startsWith(NAMED)) {
            return HandshakeState.ANSWER;
        }
        return STATUSES.stream().anyMatch(it -> it.startsWith(start)) || NAMED.startsWith(message)
                ? HandshakeState.INCOMPLETE
                : HandshakeState.FOREIGN;
    }

    private static void append(ByteBuf bytes, ByteBuf start) {
        int length = Math.min(bytes.readableBytes(), start.maxWritableBytes());
        start.writeBytes(bytes, bytes.readerIndex(), length);
    }
}

package io.epmesh.epmd.protocol;

import io.netty.handler.codec.DecoderException;

/// The other side broke the protocol. This is counted at the end of the pipeline, and the
/// connection is closed without a reply, as in OTP's epmd.
public final class ProtocolViolation extends DecoderException {
    private static final long serialVersionUID = 1;

    ProtocolViolation(String message) {
        super(message);
    }

    /// No stack trace: the fault is not in this program, and clients can cause it at will.
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}

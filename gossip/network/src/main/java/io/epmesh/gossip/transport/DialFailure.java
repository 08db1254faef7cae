package io.epmesh.gossip.transport;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import javax.net.ssl.SSLException;

/// Why a connection that this peer opened did not lead to a peer.
///
/// @param step the first one that failed
/// @param reason a few words, usually the system's
public record DialFailure(Step step, String reason) {
    /// The steps of a connection, in order.
    public enum Step {
        /// TCP connects.
        CONNECT,
        /// Both sides speak TLS.
        TLS,
        /// Both sides accept the other's key.
        KEY,
        /// The called peer answers the hello.
        ANSWER
    }

    static final DialFailure SILENCE = new DialFailure(Step.ANSWER, "it stays silent");

    /// The failure that an exception stands for, if it came at this step.
    public static DialFailure of(Step step, Throwable cause) {
        // In TLS 1.3 the caller hears that its key was refused only after its own handshake.
        boolean alert = cause.getCause() instanceof SSLException;
        Step failed = alert ? Step.TLS : step;
        return new DialFailure(
                PeerWarnings.isOtherKey(cause) ? Step.KEY : failed,
                PeerWarnings.incompatibility(cause).map(it -> "it " + it).orElse(reason(cause)));
    }

    private static String reason(Throwable cause) {
        if (cause instanceof ConnectTimeoutException) {
            return "timed out";
        }
        if (cause instanceof NotSslRecordException) {
            return "it does not speak TLS";
        }
        if (cause.getCause() != null) {
            return reason(cause.getCause());
        }
        // Netty puts the name of the system call before the system's message.
        return cause.getMessage() == null
                ? "it closed the connection"
                : cause.getMessage().replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
    }
}

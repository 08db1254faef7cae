package io.epmesh.node.session;

import io.netty.channel.Channel;
import java.util.Optional;

/// Takes what the client of one session says about its node. Owned by the session's event loop.
final class SessionReports {
    private final Channel channel;
    private final SessionHello hello;
    private final StoppingNodes stopping;
    private Optional<StoppingNodes.Node> node = Optional.empty();

    SessionReports(Channel channel, SessionHello hello, StoppingNodes stopping) {
        this.channel = channel;
        this.hello = hello;
        this.stopping = stopping;
    }

    /// Only the holder of a name can say that its node stops.
    void registered(String name) {
        if (hello.answersStopQuestion()) {
            node = Optional.of(stopping.add(name, channel));
        }
    }

    Answer take(Request.Report report) {
        return switch (report) {
            case Request.Stopping(boolean isStopping) -> stops(isStopping);
        };
    }

    private Answer stops(boolean isStopping) {
        if (node.isEmpty()) {
            return Answer.Failure.of(ErrorCode.NOT_ALLOWED, "this session has not been asked");
        }
        node.get().answered(isStopping);
        return new Answer.Done();
    }
}

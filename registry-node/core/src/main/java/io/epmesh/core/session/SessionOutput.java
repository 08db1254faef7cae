package io.epmesh.core.session;

import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.base.network.RoundTrip;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/// Writes one session's answers. Short ones go out at once. Long ones go out in parts, round-robin
/// with other sessions, while the socket has room. Owned by the event loop of its channel.
final class SessionOutput {
    /// The round trips of the longest request, a new rule: two for the barrier, three for a listing
    /// of the cables, and two rounds of confirmation with five each.
    private static final int ROUND_TRIPS = 15;

    private final Channel channel;
    private final SendScheduler scheduler;
    private final Queue<PendingAnswer> queue = new ArrayDeque<>();
    private boolean scheduled;
    private boolean hasAnswered;
    private boolean ended;

    /// @param retained the result that counts against the scheduler's limit, if any
    /// @param parts still to be sent
    /// @param sent run after the last part
    private record PendingAnswer(
            long request,
            Optional<Object> retained,
            Supplier<Optional<Frame>> parts,
            Runnable sent) {}

    /// @param scheduler shared by the sessions that have a common limit
    SessionOutput(Channel channel, SendScheduler scheduler) {
        this.channel = channel;
        this.scheduler = scheduler;
    }

    /// Queues an answer in parts. No part is sent before this method returns.
    void send(long request, Supplier<Optional<Frame>> parts, Runnable sent) {
        queue.add(new PendingAnswer(request, Optional.empty(), parts, sent));
        schedule();
    }

    /// Queues an answer whose result, `retained`, stays in memory until all parts are sent. Refuses
    /// the request if too many results are retained.
    void send(long request, Object retained, Supplier<Optional<Frame>> parts, Runnable sent) {
        if (ended) {
            return;
        }
        if (scheduler.retain(retained)) {
            queue.add(new PendingAnswer(request, Optional.of(retained), parts, sent));
            schedule();
        } else {
            String text = "busy: too many answers are waiting for slow clients. Try again later.";
            write(Failure.of(ErrorCode.REFUSED, text).encode(request));
            sent.run();
        }
    }

    /// Stops sending the answer to a request.
    void cancel(long request) {
        queue.removeIf(pending -> pending.request() == request);
    }

    /// Schedules the next part if the socket has room.
    void schedule() {
        if (!scheduled && !queue.isEmpty() && channel.isWritable()) {
            scheduled = true;
            scheduler.enqueue(this::sendPart, channel.eventLoop());
        }
    }

    /// Makes and sends one part, then waits for its next turn.
    private void sendPart() {
        scheduled = false;
        if (!channel.isWritable()) {
            return;
        }
        PendingAnswer pending = queue.poll();
        if (pending == null) {
            return;
        }
        try {
            Optional<Frame> part = pending.parts().get();
            if (part.isPresent() && write(part.get())) {
                queue.add(pending);
            } else {
                release(pending);
                pending.sent().run();
            }
        } catch (RuntimeException bug) {
            release(pending);
            channel.pipeline().fireExceptionCaught(bug); // ends this session, not the others
        }
        schedule();
    }

    /// Returns whether the answer fitted into a frame. If not, an error was sent instead.
    boolean write(Frame answer) {
        if (ended || !channel.isOpen()) {
            return true;
        }
        Frame frame = answer;
        boolean fits = frame.fits();
        if (!fits) {
            String text =
                    "answer of %d bytes (expected: at most %d)"
                            .formatted(frame.body().remaining(), Frame.MAX_ANSWER);
            frame = Failure.of(ErrorCode.TOO_LARGE, text).encode(answer.request());
        }
        if (!hasAnswered) {
            // The send buffer is limited only at the first answer. A session that becomes a cable
            // does not get here, and needs a buffer that the kernel may grow.
            channel.config().setOption(ChannelOption.SO_SNDBUF, MeshSessions.SEND_BUFFER);
            hasAnswered = true;
        }
        byte[] bytes = frame.encode();
        ChannelFuture written = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        scheduler.sent(bytes.length, written);
        written.addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        return fits;
    }

    /// Sends a warning ahead of the answer.
    void warn(long request, Staleness staleness) {
        write(MeshCodec.encodeWarning(request, staleness));
    }

    /// Tells the client how long an answer may take that depends on other peers, if one of them is
    /// on a slow link.
    void announceDelay(long request, RoundTrip slowest) {
        if (slowest.isSlow()) {
            write(MeshCodec.encodeDelay(request, slowest.extend(MeshClient.TIMEOUT, ROUND_TRIPS)));
        }
    }

    /// Sends a final error, and closes the channel.
    void close(long request, Failure failure) {
        end();
        channel.writeAndFlush(Unpooled.wrappedBuffer(failure.encode(request).encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /// Stops sending.
    void end() {
        ended = true;
        queue.forEach(this::release);
        queue.clear();
    }

    private void release(PendingAnswer pending) {
        pending.retained().ifPresent(scheduler::release);
    }
}

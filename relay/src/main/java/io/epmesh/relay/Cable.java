package io.epmesh.relay;

import io.epmesh.base.network.Effect;
import io.epmesh.relay.listing.CableView;
import io.epmesh.relay.listing.NotResumableReason;
import io.epmesh.relay.policy.Gatekeeper.Refusal;
import io.epmesh.relay.policy.Policy;
import io.epmesh.relay.policy.Treatment;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One connection between two Erlang nodes, as it passes through the relay: two sockets, and a
/// [Direction] each way, which a rule can delay or stall. Owned by the event loop.
///
/// ```
/// calling node ─► sourceEnd ═══ toTarget ══► targetEnd ─► called node, or the relay of its host
///                           ◄══ toSource ═══
/// ```
///
/// It begins with the source alone, and gets its target in [#join]. No byte passes until the
/// [HandshakeCheck] has seen a node's first message. A *stream* needs no such check: its nodes have
/// our client, and resume it on a new cable if this one is reset.
///
/// It ends when both directions have finished, or when a socket breaks. A stall imitates an
/// unplugged network, so it hides even the end of one node from the other: the reset follows when
/// the stall ends.
final class Cable {
    /// Keeps the cables of a relay.
    interface Owner {
        /// The cable is about to be reset for what it carries.
        void refused(Cable cable, Refusal why);

        /// All cables together hold too much memory.
        void makeRoom();

        /// Nothing of the cable is left. Called once.
        void ended(Cable cable);
    }

    private static final Logger LOG = System.getLogger(Cable.class.getName());

    private static final long NOTICE_SECONDS = 5;

    private final long id;
    private final String source;
    private final String target;
    private final Policy.Span span;
    private final long since = System.nanoTime();
    private final Consumer<Cable> seek;
    private final Owner owner;
    private final Channel sourceEnd;
    private final HeldBytes held;
    private final Direction toTarget;
    private @Nullable Channel targetEnd; // null while waiting, like toSource
    private @Nullable Direction toSource;
    private @Nullable HandshakeCheck check = new HandshakeCheck(); // null once it has passed
    private @Nullable Supplier<CompletionStage<Boolean>> allowsTls; // null while waiting
    private boolean wantsTls;
    private Treatment treatment;
    private boolean seeking;
    private boolean isStream;
    private NotResumableReason obstacle = NotResumableReason.UNKNOWN;
    private boolean isOver;

    /// @param seek called once, to connect the target
    Cable(
            long id,
            String source,
            String target,
            Policy.Span span,
            Channel sourceEnd,
            Treatment treatment,
            HeldBytes held,
            Consumer<Cable> seek,
            Owner owner) {
        this.id = id;
        this.source = source;
        this.target = target;
        this.span = span;
        this.sourceEnd = sourceEnd;
        this.treatment = treatment;
        this.held = held;
        this.seek = seek;
        this.owner = owner;
        this.toTarget = new Direction(sourceEnd, treatment.toTarget(), held, this::endIfFinished);
    }

    long id() {
        return id;
    }

    String source() {
        return source;
    }

    String target() {
        return target;
    }

    Policy.Span span() {
        return span;
    }

    Channel sourceEnd() {
        return sourceEnd;
    }

    boolean hasEndAt(Set<InetAddress> hosts) {
        return ends().anyMatch(end ->
                end.remoteAddress() instanceof InetSocketAddress remote
                        && hosts.contains(remote.getAddress()));
    }

    boolean isOver() {
        return isOver;
    }

    boolean isStream() {
        return isStream;
    }

    /// The target has accepted a stream. Called just before [#join].
    void carryStream() {
        isStream = true;
        check = null;
    }

    /// Notes why it carries no stream. The first known reason stays.
    void explain(NotResumableReason found) {
        if (obstacle == NotResumableReason.UNKNOWN) {
            obstacle = found;
        }
    }

    /// Connects the target, unless the direction to it is stalled: a cut network lets no connection
    /// through.
    void seekTarget() {
        if (!isOver && !seeking && !toTarget.isStalled()) {
            seeking = true;
            seek.accept(this);
        }
    }

    /// Joins the source to its connected target.
    ///
    /// @param targetAllowsTls asked only if the source opens with TLS
    void join(Channel channel, Supplier<CompletionStage<Boolean>> targetAllowsTls) {
        targetEnd = channel;
        allowsTls = targetAllowsTls;
        toSource = new Direction(channel, treatment.toSource(), held, this::endIfFinished);
        toSource.connect(sourceEnd);
        toTarget.connect(channel);
        if (isStream) {
            toSource.allow();
            toTarget.allow();
        } else {
            askAboutTls();
        }
    }

    /// Applies a new treatment.
    void govern(Treatment fresh) {
        if (fresh.equals(Treatment.RESET)) {
            resetForGood();
        } else if (!fresh.equals(treatment)) {
            carry(fresh);
        }
    }

    private void carry(Treatment fresh) {
        treatment = fresh;
        boolean healed =
                heals(toTarget, fresh.toTarget())
                        || (toSource != null && heals(toSource, fresh.toSource()));
        if (healed) {
            resetForGood();
            return;
        }
        toTarget.effect(fresh.toTarget());
        if (toSource != null) {
            toSource.effect(fresh.toSource());
        }
        seekTarget();
    }

    private static boolean heals(Direction direction, Effect fresh) {
        return direction.isLost() && !(fresh instanceof Effect.Stall);
    }

    void received(Channel end, ByteBuf bytes) {
        Direction direction = from(end);
        if (check != null && direction != null && !isOver && bytes.isReadable()) {
            judge(end, direction, check, bytes);
        }
        if (isOver || direction == null || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        direction.received(bytes);
        if (held.isOverdrawn()) {
            owner.makeRoom();
        }
    }

    private void judge(Channel end, Direction direction, HandshakeCheck pending, ByteBuf bytes) {
        boolean isSource = end.equals(sourceEnd);
        switch (isSource ? pending.fromSource(bytes) : pending.fromTarget(bytes)) {
            case INCOMPLETE -> {}
            case NAME, ALERT -> direction.allow();
            case CLIENT_HELLO -> {
                wantsTls = true;
                askAboutTls();
            }
            case ANSWER -> {
                if (toTarget.passedBytes() == 0) {
                    refuse(Refusal.TARGET_IS_NO_NODE); // it has not been sent anything yet
                } else {
                    check = null;
                    direction.allow();
                }
            }
            case FOREIGN ->
                    refuse(isSource ? Refusal.SOURCE_IS_NO_NODE : Refusal.TARGET_IS_NO_NODE);
        }
    }

    /// Asks once both the source's first message and the target's address are known.
    private void askAboutTls() {
        if (wantsTls && allowsTls != null) {
            var _ = allowsTls.get().whenCompleteAsync(this::decided, sourceEnd.eventLoop());
        }
    }

    private void decided(@Nullable Boolean allowed, @Nullable Throwable bug) {
        if (bug != null) {
            LOG.log(Level.ERROR, "bug while checking the target of a cable", bug);
            reset();
        } else if (Boolean.TRUE.equals(allowed)) {
            toTarget.allow();
        } else {
            refuse(Refusal.TLS_NOT_ALLOWED);
        }
    }

    private void refuse(Refusal why) {
        if (!isOver) {
            owner.refused(this, why);
            reset();
        }
    }

    /// The memory of the data that it has read and not yet sent.
    long heldBytes() {
        return toTarget.heldBytes() + (toSource == null ? 0 : toSource.heldBytes());
    }

    void readComplete(Channel end) {
        Direction direction = from(end);
        if (direction != null) {
            direction.flush();
        }
    }

    /// An end can take more data.
    void writable(Channel end) {
        Direction direction = to(end);
        if (!isOver && direction != null) {
            direction.pump();
        }
    }

    /// An end will send no more data.
    void ended(Channel end, CloseReason why) {
        Direction incoming = from(end);
        Direction outgoing = to(end);
        if (isOver) {
            FrameWriter.closeFlushed(end);
        } else if (incoming == null || outgoing == null) {
            reset(); // the source gave up before there was a target
        } else if (why == CloseReason.RESET) {
            resetForGood();
        } else if (outgoing.discards()) {
            abort(end); // really a reset: the kernel reported it only to our failed write
        } else {
            incoming.ended(why);
        }
    }

    /// An end has closed. That breaks the cable, unless both directions have ended, or it is a node
    /// with a stream.
    void closed(Channel end) {
        Direction incoming = from(end);
        if (isOver || incoming == null) {
            return;
        }
        Direction outgoing = to(end);
        Channel other = end.equals(sourceEnd) ? targetEnd : sourceEnd;
        Optional<StreamEnd.Probe> node = StreamEnd.probeOf(end);
        if (outgoing == null || other == null || !other.isOpen()) {
            reset();
        } else if (incoming.isStalled() && isStream && node.isEmpty()) {
            reset(); // the nodes notice nothing, and resume when the stall ends
        } else if (incoming.isStalled() && !(incoming.isFinished() && outgoing.isFinished())) {
            incoming.lost();
            outgoing.pump(); // stops reading the other end
        } else if (node.isPresent()) {
            outgoing.discard();
            if (!incoming.isEnded()) {
                node.get().ask(result -> probed(incoming, result));
            }
        } else if (!incoming.isEnded() || !outgoing.isFinished()) {
            reset();
        }
    }

    private void probed(Direction fromNode, StreamCall.Result result) {
        switch (result) {
            case ACCEPTED, DECLINED, FULL -> reset(); // the node runs, so it can resume
            case ABSENT -> fromNode.ended(CloseReason.CLOSED);
            case SILENT -> fromNode.ended(CloseReason.LOST);
        }
    }

    private void endIfFinished() {
        if (toTarget.isFinished()
                && toSource != null
                && toSource.isFinished()
                && heldBytes() == 0) {
            end(FrameWriter::closeFlushed);
        }
    }

    /// Resets both connections. A stream can be resumed.
    void reset() {
        end(Cable::abort);
    }

    /// Ends the connection between the nodes, even if it is a stream.
    void resetForGood() {
        end(isStream ? Cable::sendReset : Cable::abort);
    }

    /// Whether a rule stalls either direction.
    boolean isCut() {
        return treatment.stalls();
    }

    /// Bytes forwarded so far, in both directions.
    long passedBytes() {
        return toTarget.passedBytes() + (toSource == null ? 0 : toSource.passedBytes());
    }

    /// Whether one end has closed, and no rule keeps that from the other.
    boolean awaitsSecondEnd() {
        if (toSource == null || toTarget.isDelaying() || toSource.isDelaying()) {
            return false;
        }
        return isCut()
                ? toTarget.hasSenderClosed() && toSource.hasSenderClosed()
                : toTarget.hasSenderClosed() || toSource.hasSenderClosed();
    }

    /// Stops waiting for the second end. If the kernel has all data for an end, it goes on
    /// delivering that.
    void abandon() {
        boolean isAllSent = heldBytes() == 0;
        List<Channel> served =
                ends().filter(it ->
                                isAllSent
                                        && Stream.ofNullable(to(it))
                                                .anyMatch(Direction::isFinished))
                        .toList();
        end(it -> {
            if (served.contains(it)) {
                var _ = it.close();
            } else {
                abort(it);
            }
        });
    }

    /// Its connections: one while it waits, then two.
    Stream<Channel> ends() {
        return Stream.concat(Stream.of(sourceEnd), Stream.ofNullable(targetEnd));
    }

    private void end(Consumer<Channel> close) {
        if (isOver) {
            return;
        }
        isOver = true;
        toTarget.close();
        if (toSource != null) {
            toSource.close();
        }
        close.accept(sourceEnd);
        if (targetEnd != null) {
            close.accept(targetEnd);
        }
        owner.ended(this);
    }

    /// Keeps reading for a while, because closing with unread data would destroy the notice.
    private static void sendReset(Channel channel) {
        if (channel.isOpen()) {
            FrameWriter.finish(channel, CloseReason.RESET);
            channel.config().setAutoRead(true);
            var _ =
                    channel.eventLoop()
                            .schedule(() -> abort(channel), NOTICE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /// Closes a connection so that the other side sees a reset. It skips the handlers, because TLS
    /// would keep the unsent data for seconds.
    static void abort(Channel channel) {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    private @Nullable Direction from(Channel end) {
        return end.equals(sourceEnd) ? toTarget : toSource;
    }

    private @Nullable Direction to(Channel end) {
        return end.equals(sourceEnd) ? toSource : toTarget;
    }

    CableView view() {
        boolean broken = toTarget.isLost() || (toSource != null && toSource.isLost());
        CableView.State state =
                broken
                        ? CableView.State.BROKEN
                        : toSource == null ? CableView.State.WAITING : CableView.State.JOINED;
        return new CableView(
                source,
                target,
                state,
                treatment,
                Duration.ofNanos(System.nanoTime() - since),
                toTarget.passedBytes(),
                toSource == null ? 0 : toSource.passedBytes(),
                isStream,
                isStream ? NotResumableReason.UNKNOWN : obstacle);
    }
}

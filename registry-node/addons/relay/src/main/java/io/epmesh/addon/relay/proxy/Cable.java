package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper.Refusal;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Effect;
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

/// One connection between two Erlang nodes, as it passes through the relay: two sockets (the
/// *ends*), and a [Direction] each way, which a fault rule can delay or stall. Confined to the
/// event loop.
///
/// ```
/// calling node ─► sourceEnd ═══ toTarget ══► targetEnd ─► called node, or the relay of its host
///                           ◄══ toSource ═══
/// ```
///
/// A cable starts with only the source's socket, and gets the target's in [#join]. No byte is
/// forwarded until the [HandshakeCheck] has recognized the start of a distribution handshake. A
/// *stream* is a resumable connection between two nodes that run the epmesh Erlang client. It needs
/// no such check, and the nodes resume it on a new cable if this cable is reset.
///
/// The cable ends when both directions have finished, or when a socket fails. A stall imitates an
/// unplugged network, so it even hides from one node that the other has closed. The cable is then
/// reset when the stall ends. [CableState] has the states and their transitions.
final class Cable {
    private static final Logger LOG = System.getLogger(Cable.class.getName());

    private static final long NOTICE_SECONDS = 5;

    private final long id;
    private final String source;
    private final String target;
    private final Policy.Span span;
    private final long since = System.nanoTime();
    private final Consumer<Cable> startConnect;
    private final Cables owner;
    private final Channel sourceEnd;
    private final HeldBytes held;
    private final Direction toTarget;
    // This field and toSource are null until the target is connected.
    private @Nullable Channel targetEnd;
    private @Nullable Direction toSource;
    // Null once the handshake has passed the check, and for streams.
    private @Nullable HandshakeCheck check = new HandshakeCheck();
    // Null until the target is connected.
    private @Nullable Supplier<CompletionStage<Boolean>> allowsTls;
    private boolean wantsTls;
    private Treatment treatment;
    private boolean isStream;
    private NotResumableReason notResumableReason = NotResumableReason.UNKNOWN;
    private CableState state = CableState.WAITING;

    /// Creates a cable whose target is not connected yet.
    ///
    /// @param startConnect called at most once, to start connecting to the target
    Cable(
            long id,
            String source,
            String target,
            Policy.Span span,
            Channel sourceEnd,
            Treatment treatment,
            HeldBytes held,
            Consumer<Cable> startConnect,
            Cables owner) {
        this.id = id;
        this.source = source;
        this.target = target;
        this.span = span;
        this.sourceEnd = sourceEnd;
        this.treatment = treatment;
        this.held = held;
        this.startConnect = startConnect;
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
        return state == CableState.OVER;
    }

    boolean isStream() {
        return isStream;
    }

    /// Marks the cable as carrying a stream, which the target has accepted. Called just before
    /// [#join].
    void carryStream() {
        isStream = true;
        check = null;
    }

    /// Records why the cable is not resumable, unless a reason is already recorded.
    void recordNotResumable(NotResumableReason found) {
        if (notResumableReason == NotResumableReason.UNKNOWN) {
            notResumableReason = found;
        }
    }

    /// Starts connecting to the target, unless that has begun or is stalled.
    void connectTarget() {
        CableState before = state;
        state = state.afterConnectRequest(toTarget.isStalled());
        if (state != before) {
            startConnect.accept(this);
        }
    }

    /// Joins the source to its connected target.
    ///
    /// @param targetAllowsTls asked only if the source opens with TLS
    void join(Channel channel, Supplier<CompletionStage<Boolean>> targetAllowsTls) {
        state = state.afterJoin();
        targetEnd = channel;
        allowsTls = targetAllowsTls;
        toSource = new Direction(channel, treatment.toSource(), held, this::endIfFinished);
        toSource.connect(sourceEnd);
        toTarget.connect(channel);
        if (isStream) {
            toSource.allowStream();
            toTarget.allowStream();
        } else {
            askAboutTls();
        }
    }

    /// Applies the effects that the fault rules now require for this cable.
    void applyTreatment(Treatment fresh) {
        if (fresh.equals(Treatment.RESET)) {
            resetPermanently();
        } else if (!fresh.equals(treatment)) {
            applyEffects(fresh);
        }
    }

    private void applyEffects(Treatment fresh) {
        treatment = fresh;
        boolean healed =
                heals(toTarget, fresh.toTarget())
                        || (toSource != null && heals(toSource, fresh.toSource()));
        if (healed) {
            resetPermanently();
            return;
        }
        toTarget.effect(fresh.toTarget());
        if (toSource != null) {
            toSource.effect(fresh.toSource());
        }
        connectTarget();
    }

    private static boolean heals(Direction direction, Effect fresh) {
        return direction.isLost() && !(fresh instanceof Effect.Stall);
    }

    void received(Channel end, ByteBuf bytes) {
        Direction direction = from(end);
        if (check != null && direction != null && !isOver() && bytes.isReadable()) {
            checkHandshake(end, direction, check, bytes);
        }
        if (isOver() || direction == null || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        direction.received(bytes);
        if (held.isOverHardLimit()) {
            owner.makeRoom();
        }
    }

    private void checkHandshake(
            Channel end, Direction direction, HandshakeCheck pending, ByteBuf bytes) {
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
                    // The target spoke before it received anything, which a node never does.
                    refuse(Refusal.TARGET_IS_NO_NODE);
                } else {
                    check = null;
                    direction.allow();
                }
            }
            case FOREIGN ->
                    refuse(isSource ? Refusal.SOURCE_IS_NO_NODE : Refusal.TARGET_IS_NO_NODE);
        }
    }

    /// Checks whether TLS to the target is allowed. Does nothing until the source has sent a
    /// ClientHello and the target is connected, which can happen in either order.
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
        if (!isOver()) {
            owner.refused(this, why);
            reset();
        }
    }

    /// The buffer memory, in bytes, of data that this cable has read but not yet sent.
    long heldBytes() {
        return toTarget.heldBytes() + (toSource == null ? 0 : toSource.heldBytes());
    }

    void readComplete(Channel end) {
        Direction direction = from(end);
        if (direction != null) {
            direction.flush();
        }
    }

    /// Called when the writability of one of the two sockets changes, to resume or pause
    /// forwarding.
    void writable(Channel end) {
        Direction direction = to(end);
        if (!isOver() && direction != null) {
            direction.pump();
        }
    }

    /// Called when no more data will arrive from the socket `end`.
    void ended(Channel end, CloseReason why) {
        Direction incoming = from(end);
        Direction outgoing = to(end);
        if (isOver()) {
            FrameWriter.closeFlushed(end);
        } else if (incoming == null || outgoing == null) {
            reset(); // the source gave up before there was a target
        } else if (why == CloseReason.RESET) {
            resetPermanently();
        } else if (outgoing.discards()) {
            // This end of input is really a connection reset. The kernel reports the error only
            // once, and an earlier failed write has consumed it.
            abort(end);
        } else {
            incoming.ended(why);
        }
    }

    /// Called when the socket `end` has closed.
    void closed(Channel end) {
        Direction incoming = from(end);
        Direction outgoing = to(end);
        if (incoming == null) {
            return;
        }
        if (outgoing == null) {
            reset(); // the source gave up before there was a target
            return;
        }
        Optional<StreamEnd.Probe> node = StreamEnd.probeOf(end);
        CableState next =
                state.after(fact ->
                        switch (fact) {
                            case OTHER_OPEN ->
                                    ends().anyMatch(it -> !it.equals(end) && it.isOpen());
                            case STALLED -> incoming.isStalled();
                            case STREAM -> isStream;
                            case LED_TO_NODE -> node.isPresent();
                            case BOTH_FINISHED -> incoming.isFinished() && outgoing.isFinished();
                            case BACKLOG -> incoming.hasBacklog();
                            case IN_ORDER -> incoming.isEnded() && outgoing.isFinished();
                        });
        if (next == CableState.OVER) {
            reset();
            return;
        }
        state = next;
        switch (next) {
            case CLOSE_HIDDEN -> {
                incoming.lost();
                outgoing.pump(); // stops reading the other end
            }
            case PROBING -> {
                outgoing.discard();
                if (!incoming.isEnded()) {
                    node.orElseThrow().ask(result -> probed(incoming, result));
                }
            }
            case DRAINING -> {
                outgoing.discard();
                incoming.afterBacklog(() -> closed(end));
            }
            default -> {}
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

    /// Resets the cable, and tells the nodes of a stream not to resume it.
    void resetPermanently() {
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

    /// Whether the cable is only waiting to finish closing: one sender has closed, and no delay or
    /// stall is hiding that from the other node. During a stall, both senders must have closed.
    boolean awaitsFullClose() {
        if (toSource == null || toTarget.isDelaying() || toSource.isDelaying()) {
            return false;
        }
        return isCut()
                ? toTarget.hasSenderClosed() && toSource.hasSenderClosed()
                : toTarget.hasSenderClosed() || toSource.hasSenderClosed();
    }

    /// Ends a half-closed cable whose other side never closed. A socket whose outgoing data is all
    /// in the kernel is closed normally, so that the kernel still delivers the data. Any other
    /// socket is reset.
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

    /// The cable's sockets: the source's, and the target's once it is connected.
    Stream<Channel> ends() {
        return Stream.concat(Stream.of(sourceEnd), Stream.ofNullable(targetEnd));
    }

    private void end(Consumer<Channel> close) {
        if (isOver()) {
            return;
        }
        state = CableState.OVER;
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

    /// Sends a reset marker, and aborts the socket a few seconds later. Reading continues
    /// meanwhile, because closing with unread data sends a TCP RST, which could discard the marker.
    private static void sendReset(Channel channel) {
        if (channel.isOpen()) {
            FrameWriter.finish(channel, CloseReason.RESET);
            channel.config().setAutoRead(true);
            var _ =
                    channel.eventLoop()
                            .schedule(() -> abort(channel), NOTICE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /// Closes a connection with a TCP RST. This bypasses the pipeline's handlers, because the TLS
    /// handler would hold on to unsent data for several seconds.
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
                isStream ? NotResumableReason.UNKNOWN : notResumableReason);
    }
}

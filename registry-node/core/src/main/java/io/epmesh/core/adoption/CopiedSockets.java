package io.epmesh.core.adoption;

import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.system.SocketHolders.Holder;
import io.epmesh.base.system.TcpInfo;
import io.epmesh.base.threads.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// Another process' listening sockets, shared with this one, so that a port can change hands
/// without any client being refused. For the thread that starts the peer.
///
/// The two processes must not accept at the same time. An epmd can exit when another process takes
/// a connection that woke it, and its other clients are then cut off.
///
/// @param descriptors the copies, as descriptors of this process
record CopiedSockets(
        ForeignProcess process, Holder holder, List<Integer> descriptors, Deadlines deadlines) {
    /// A client that has been idle this long does not delay the takeover.
    private static final Duration CLIENT_IDLE_TIMEOUT = Duration.ofSeconds(2);

    /// The longest wait for the epmd to answer its clients, so that a steady stream of slow clients
    /// cannot prevent a takeover.
    private static final Duration DRAIN_TIMEOUT = CLIENT_IDLE_TIMEOUT.plusSeconds(1);

    /// The most bytes received from a client that asks for a listing: NAMES_REQ or DUMP_REQ, plus
    /// one for a FIN. Only replies to these requests take more than one write, so only they can be
    /// partly sent.
    private static final int LISTING_BYTES = 4;

    private static final long PAUSE_MILLIS = 2;
    private static final int MAX_EXIT_POLLS = 1_000;

    /// Copies another process' sockets into this process; empty unless all of them can be copied.
    ///
    /// @param holder the process that owns the sockets
    /// @param inodes identify the sockets
    static Optional<CopiedSockets> of(Holder holder, Set<Long> inodes, Deadlines deadlines) {
        Optional<ForeignProcess> process = ForeignProcess.open(holder.pid());
        if (process.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> copies = new ArrayList<>();
        Map<Long, Integer> descriptors = SocketHolders.descriptors(holder);
        for (long inode : inodes) {
            Integer descriptor = descriptors.get(inode);
            OptionalInt copy =
                    descriptor == null ? OptionalInt.empty() : process.get().copy(descriptor);
            copy.ifPresent(copies::add);
        }
        CopiedSockets sockets =
                new CopiedSockets(process.get(), holder, List.copyOf(copies), deadlines);
        if (copies.size() < inodes.size()) {
            sockets.discard();
            return Optional.empty();
        }
        return Optional.of(sockets);
    }

    /// Closes the copies, and lets the other process resume.
    void discard() {
        descriptors.forEach(ForeignProcess::close);
        process.close();
    }

    /// Suspends the other process at a moment when no client waits for it, or after
    /// [#DRAIN_TIMEOUT]. New clients then wait in the sockets' queue. If this process ends before
    /// [#endHolder], the other resumes, except after a SIGKILL.
    void suspendHolder() throws InterruptedException {
        long end = System.nanoTime() + deadlines.of("takeover", DRAIN_TIMEOUT).toNanos();
        try {
            while (process.signal(ForeignProcess.SIGSTOP)) {
                Thread.sleep(PAUSE_MILLIS);
                if (!hasWaitingClient() || System.nanoTime() - end > 0) {
                    return;
                }
                boolean _ = process.signal(ForeignProcess.SIGCONT);
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            discard();
            throw e;
        }
    }

    /// Kills the other process.
    ///
    /// @return whether it has ended or was sent SIGKILL. After that signal it serves nobody, even
    ///   if a busy system is slow to remove it
    boolean endHolder() throws InterruptedException {
        try (process) {
            boolean signalled = process.signal(ForeignProcess.SIGKILL);
            boolean ended = SocketHolders.descriptors(holder).isEmpty();
            for (int i = 0; signalled && !ended && i < MAX_EXIT_POLLS; i++) {
                Thread.sleep(PAUSE_MILLIS);
                ended = SocketHolders.descriptors(holder).isEmpty();
            }
            return signalled || ended;
        }
    }

    /// Whether a client still waits for a reply from the other process. This inspects the process'
    /// sockets instead of the system's socket table. On a busy host that table lists tens of
    /// thousands of closed sockets, and the process is suspended during this call.
    boolean hasWaitingClient() {
        return SocketHolders.descriptors(holder).values().stream()
                .flatMap(descriptor -> process.connection(descriptor).stream())
                .anyMatch(this::isWaiting);
    }

    /// Whether a recently active client may still wait for its reply. Unread bytes are not a
    /// reliable sign: a request may be in transit, or read and not yet answered. A registered node
    /// keeps its connection open, but has had its reply.
    private boolean isWaiting(TcpInfo client) {
        boolean isAnswered = client.hasSent() && client.received() > LISTING_BYTES;
        Duration idle = deadlines.of("takeover", CLIENT_IDLE_TIMEOUT);
        return !isAnswered && client.idleTime().compareTo(idle) < 0;
    }
}

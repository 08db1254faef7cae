package io.epmesh.epmd.requests;

import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.nodes.Registrations;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Decides who gets a name, and tells the [Directory]. Owned by the event loop.
///
/// **Taken names.** A restarted node may register before the end of its last run has arrived
/// (erlang/otp#11083). So a newcomer waits for the grace, and gets the name as soon as the holder's
/// connection ends. After the grace, the system is asked whether the client has closed that
/// connection, since its FIN may be lost; if not, the newcomer is refused. An open connection
/// always keeps its name, whatever the node's port does: EPMD has no other proof of life. A holder
/// without one, an adopted registration, must prove that it is alive when a newcomer waits, which
/// may take longer than the grace.
public final class Claims {
    private record Waiting(
            Alive2 request, InetAddress source, RegistrationHolder owner, Future<?> endOfGrace) {}

    private final Registrations registrations;
    private final Directory directory;
    private final EventExecutor loop;
    private final Duration grace;
    private final HalfOpen halfOpen;

    /// Newcomers by the name they want, first come, first served. Invariant: no empty queue.
    private final Map<NodeName, Deque<Waiting>> waiting = new HashMap<>();

    private boolean closed;

    public Claims(
            Registrations registrations,
            Directory directory,
            EventExecutor loop,
            Duration grace,
            HalfOpen halfOpen) {
        this.registrations = registrations;
        this.directory = directory;
        this.loop = loop;
        this.grace = grace;
        this.halfOpen = halfOpen;
    }

    /// See [Registrar#nameFor].
    NodeName nameFor(NodeName name, String host, InetAddress source) {
        return registrations.nameFor(name, host, source);
    }

    /// See [Registrar#claim].
    void claim(Alive2 request, InetAddress source, RegistrationHolder owner) {
        switch (registrations.claim(request, source, owner)) {
            case Registrations.Claim.Granted(Registration registration) -> {
                if (tell(registration)) {
                    owner.granted(registration);
                } else {
                    registrations.release(registration);
                    owner.refused(Refusal.FULL);
                }
            }
            case Registrations.Claim.Taken() -> await(request, source, owner);
            case Registrations.Claim.Full() -> owner.refused(Refusal.FULL);
            case Registrations.Claim.OverShare() -> owner.refused(Refusal.OVER_SHARE);
        }
    }

    private boolean tell(Registration registration) {
        try {
            return directory.registered(registration);
        } catch (RuntimeException bug) {
            registrations.release(registration);
            throw bug;
        }
    }

    private void await(Alive2 request, InetAddress source, RegistrationHolder owner) {
        Future<?> endOfGrace =
                loop.schedule(
                        () -> outwaited(request.name(), owner),
                        grace.toNanos(),
                        TimeUnit.NANOSECONDS);
        waiting.computeIfAbsent(request.name(), _ -> new ArrayDeque<>())
                .addLast(new Waiting(request, source, owner, endOfGrace));
        registrations
                .owner(request.name())
                .ifPresent(holder -> holder.contested(request, source, owner));
    }

    private void outwaited(NodeName name, RegistrationHolder newcomer) {
        Optional<RegistrationHolder> holder = registrations.owner(name);
        Optional<RegistrationHolder.Connection> connection =
                holder.flatMap(RegistrationHolder::connection);
        if (holder.isPresent() && connection.isPresent()) {
            halfOpen.check(
                    connection.get(),
                    isHalfOpen -> {
                        if (isHalfOpen) {
                            holder.get().ended();
                        }
                        refuse(name, newcomer);
                    });
        } else if (holder.isPresent()) {
            holder.get().outwaited(() -> refuse(name, newcomer));
        } else {
            refuse(name, newcomer);
        }
    }

    /// Does nothing if the newcomer has the name by now, or has gone.
    private void refuse(NodeName name, RegistrationHolder newcomer) {
        if (endWait(name, newcomer)) {
            newcomer.refused(Refusal.TAKEN);
        }
    }

    /// Gives the name of an adopted registration to the newcomer, which is the same node. Does
    /// nothing if either has gone. The newcomer may have hung up before its claim was read:
    /// granting the claim would then end the registration.
    ///
    /// @param told gets the newcomer's registration, in place of the directory
    void handOver(Registration adopted, RegistrationHolder newcomer, Consumer<Registration> told) {
        Optional<Waiting> claim =
                waiting.getOrDefault(adopted.name(), new ArrayDeque<>()).stream()
                        .filter(each -> each.owner().equals(newcomer))
                        .findFirst();
        if (closed || claim.isEmpty() || newcomer.hasHungUp() || !registrations.release(adopted)) {
            return;
        }
        withdraw(adopted.name(), newcomer);
        Waiting from = claim.get();
        // The node keeps its age, which decides between two nodes of one name.
        Registration successor =
                registrations.claimFreed(from.request(), from.source(), newcomer, adopted.since());
        told.accept(successor);
        newcomer.granted(successor);
    }

    /// Gives a name to a waiting newcomer that has proved to be its holder. The name is never free,
    /// so neither the directory nor those that have waited longer see a gap.
    void replace(Registration held, Alive2 claim, InetAddress source, RegistrationHolder newcomer) {
        if (closed || !registrations.release(held)) {
            return;
        }
        withdraw(held.name(), newcomer);
        Registration successor = registrations.claimFreed(claim, source, newcomer, held.since());
        if (tell(successor)) {
            newcomer.granted(successor);
        } else {
            registrations.release(successor);
            directory.unregistered(held);
            newcomer.refused(Refusal.FULL);
        }
    }

    /// See [Registrar#withdraw].
    void withdraw(NodeName name, RegistrationHolder owner) {
        boolean _ = endWait(name, owner);
    }

    /// Ends the wait of an owner.
    ///
    /// @return whether it was waiting
    private boolean endWait(NodeName name, RegistrationHolder owner) {
        Deque<Waiting> queue = waiting.get(name);
        if (queue == null) {
            return false;
        }
        boolean waited = false;
        for (Iterator<Waiting> each = queue.iterator(); each.hasNext(); ) {
            Waiting next = each.next();
            if (next.owner().equals(owner)) {
                next.endOfGrace().cancel(false);
                each.remove();
                waited = true;
            }
        }
        if (queue.isEmpty()) {
            waiting.remove(name);
        }
        return waited;
    }

    /// See [Registrar#release].
    public void release(Registration registration) {
        if (closed || !registrations.release(registration)) {
            return;
        }
        directory.unregistered(registration);
        Deque<Waiting> queue = waiting.get(registration.name());
        if (queue != null) {
            Waiting first = queue.getFirst();
            withdraw(registration.name(), first.owner());
            claim(first.request(), first.source(), first.owner());
        }
    }

    /// See `EpmdServer.adopt`.
    public void adopt(
            LongFunction<Registration> late,
            Adoptions adoptions,
            Consumer<Optional<Registration>> told) {
        if (!closed) {
            told.accept(
                    registrations.adoptLate(
                            late, each -> new AdoptedOwner(each, adoptions, this, loop)));
        }
    }

    /// From now on the server itself ends connections, which says nothing about their nodes.
    public void close() {
        closed = true;
    }
}

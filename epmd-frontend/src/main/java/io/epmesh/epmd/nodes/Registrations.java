package io.epmesh.epmd.nodes;

import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.Unsigned;
import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// The table of registered names. Owned by the event loop.
///
/// **Creations.** Each name has a 32-bit counter. It starts above the clock's seconds, above the
/// floor in the settings and above all forgotten counters, and rises by one at each registration.
/// So it differs between successive runs of a node, even across restarts here. It is never 0..3.
/// Nodes below version 6 know only two bits, and get `counter % 3 + 1`.
public final class Registrations {
    private static final long LOWEST_COUNTER = 4;

    /// The outcome of an attempt to register.
    public sealed interface Claim {
        record Granted(Registration registration) implements Claim {}

        record Taken() implements Claim {}

        record Full() implements Claim {}

        record OverShare() implements Claim {}
    }

    /// @param far whether it counts towards the shares of other hosts
    private record Entry(
            Registration registration, RegistrationHolder owner, long counter, boolean far) {}

    private final InstantSource clock;
    private final int capacity;
    private final long creationFloor;
    private final SourceShares shares;
    private final Predicate<InetAddress> isFar;
    private final FreedNames freed = new FreedNames();

    /// Invariant: the latest registration comes first.
    private final LinkedHashMap<NodeName, Entry> entries = new LinkedHashMap<>();

    private long lastId;
    private long changes;

    /// @param capacity most names at a time
    /// @param creationFloor 32 bits; counters of names unknown here start above it
    /// @param shares what other hosts may have of the capacity
    /// @param isFar whether an address is another host's
    public Registrations(
            InstantSource clock,
            int capacity,
            long creationFloor,
            SourceShares shares,
            Predicate<InetAddress> isFar) {
        this.clock = clock;
        this.capacity = capacity;
        this.creationFloor = creationFloor;
        this.shares = shares;
        this.isFar = isFar;
    }

    /// See `Registrar.nameFor`.
    public NodeName nameFor(NodeName name, String host, InetAddress source) {
        Entry first = entries.get(name);
        boolean isNamesake = first != null && isOfAnotherHost(first, host, source);
        return name.at(host)
                .filter(full -> isFar.test(source) && (isNamesake || entries.containsKey(full)))
                .orElse(name);
    }

    /// Ordinary and adopted nodes have no host part here, so their addresses decide. A container
    /// may use this host's name, unless it is named after its own address.
    private static boolean isOfAnotherHost(Entry entry, String host, InetAddress source) {
        Registration holder = entry.registration();
        if (holder.host().isPresent()) {
            return !holder.host().get().equals(host);
        }
        return entry.far()
                ? !holder.source().equals(source)
                : Addresses.parse(host).equals(Optional.of(source));
    }

    public Claim claim(Alive2 request, InetAddress source, RegistrationHolder owner) {
        return obstacle(request.name(), source)
                .orElseGet(() -> new Claim.Granted(claimFreed(request, source, owner)));
    }

    private Optional<Claim> obstacle(NodeName name, InetAddress source) {
        if (entries.containsKey(name)) {
            return Optional.of(new Claim.Taken());
        }
        if (entries.size() >= capacity) {
            return Optional.of(new Claim.Full());
        }
        return isFar.test(source) && !shares.hasRoom(source)
                ? Optional.of(new Claim.OverShare())
                : Optional.empty();
    }

    /// Registers a free name. There must be room for it.
    public Registration claimFreed(Alive2 request, InetAddress source, RegistrationHolder owner) {
        return claimFreed(request, source, owner, clock.instant());
    }

    /// The same, for a node that first registered at `since`.
    public Registration claimFreed(
            Alive2 request, InetAddress source, RegistrationHolder owner, Instant since) {
        long counter = nextCounter(request.name(), clock.instant());
        long creation = request.info().highestVersion() >= 6 ? counter : counter % 3 + 1;
        Registration registration =
                new Registration(
                        ++lastId,
                        request.name(),
                        request.info(),
                        creation,
                        since,
                        source,
                        owner.host(),
                        owner.creation(),
                        owner.takesStreams());
        put(registration, owner, counter);
        return registration;
    }

    private void put(Registration registration, RegistrationHolder owner, long counter) {
        boolean far = isFar.test(registration.source());
        if (far) {
            shares.take(registration.source());
        }
        entries.putFirst(registration.name(), new Entry(registration, owner, counter, far));
        changes++;
    }

    /// Adds a registration from an earlier run, as the newest.
    public void adopt(Registration adopted, RegistrationHolder owner) {
        lastId = Math.max(lastId, adopted.id());
        put(adopted, owner, adoptedCounter(adopted));
    }

    /// Adds one after the start, with the next id. Empty if its name was claimed since, or if there
    /// is no room.
    public Optional<Registration> adoptLate(
            LongFunction<Registration> late, Function<Registration, RegistrationHolder> owner) {
        Registration adopted = late.apply(lastId + 1);
        NodeName name = adopted.name();
        // A namesake may have found the short name free when it registered again.
        boolean isBack =
                find(name.withoutHost())
                        .filter(it -> it.source().equals(adopted.source()))
                        .isPresent();
        if (isBack || obstacle(name, adopted.source()).isPresent() || freed.remembers(name)) {
            return Optional.empty();
        }
        adopt(adopted, owner.apply(adopted));
        return Optional.of(adopted);
    }

    /// A counter whose next creation differs from the adopted one: at least the creation itself.
    /// For a node that knows only two bits, it is a current one that gives the adopted creation.
    private long adoptedCounter(Registration adopted) {
        long floor = Math.max(creationFloor, freed.highestForgotten());
        if (adopted.info().highestVersion() >= 6) {
            return Math.max(adopted.creation(), floor);
        }
        long counter =
                Math.max(
                        Math.max(LOWEST_COUNTER, floor),
                        clock.instant().getEpochSecond() & Unsigned.MAX_32);
        return counter + Math.floorMod(adopted.creation() - 1 - counter, 3L);
    }

    private long nextCounter(NodeName name, Instant now) {
        long previous =
                freed.recall(name)
                        .map(FreedName::counter)
                        .orElseGet(() ->
                                Math.max(
                                        now.getEpochSecond() & Unsigned.MAX_32,
                                        Math.max(creationFloor, freed.highestForgotten())));
        long next = (previous + 1) & Unsigned.MAX_32;
        return Math.max(next, LOWEST_COUNTER);
    }

    /// Frees the name, if this registration still holds it.
    ///
    /// @return whether it did
    public boolean release(Registration registration) {
        Entry entry = entries.get(registration.name());
        if (entry == null || entry.registration().id() != registration.id()) {
            return false;
        }
        entries.remove(registration.name());
        changes++;
        if (entry.far()) {
            shares.giveBack(registration.source());
        }
        freed.remember(
                new FreedName(
                        registration.name(),
                        registration.id(),
                        registration.info().port(),
                        entry.counter()));
        return true;
    }

    public Optional<Registration> find(NodeName name) {
        return Optional.ofNullable(entries.get(name)).map(Entry::registration);
    }

    public Optional<RegistrationHolder> owner(NodeName name) {
        return Optional.ofNullable(entries.get(name)).map(Entry::owner);
    }

    /// How often [#active] has changed.
    public long changes() {
        return changes;
    }

    /// The registered names, newest first.
    public List<Registration> active() {
        return entries.values().stream().map(Entry::registration).toList();
    }

    /// The remembered names that are not registered, in the order they were freed.
    public List<FreedName> unused() {
        return freed.list();
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }
}

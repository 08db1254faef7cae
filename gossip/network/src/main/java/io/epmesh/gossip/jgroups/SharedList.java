package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.discovery.Source;
import io.epmesh.gossip.transport.Destination;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.PingData;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/// Keeps the list of a mesh's peers in a store that all of them share, and finds other peers there.
///
/// As in JGroups, one member is the *coordinator* and writes the whole view. Views are local here,
/// so the store decides which peer that is: a peer that finds no coordinator in its view takes
/// over, and of several coordinators the lowest address stays. So every partition lists itself and
/// reads the others often. The remaining peers only check now and then that they still have a
/// coordinator.
///
/// Owned by the calls of [#find].
final class SharedList implements Source {
    /// A store is read up to this many entries.
    static final int MAX_ENTRIES = 20_000;

    /// How long a peer that is not in the view stays in the list. If that peer is running, it has
    /// joined by then, or adds itself again.
    static final Duration EXPIRY = Duration.ofSeconds(30);

    /// Patterns of valid entries, in the dialects of both Java and PostgreSQL. JGroups would ask
    /// DNS for anything but an address literal.
    static final String UUID_PATTERN = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String PORT =
            "(6553[0-5]|655[0-2][0-9]|65[0-4][0-9]{2}|6[0-4][0-9]{3}|[1-5]?[0-9]{1,4})";
    static final String ADDRESS_PATTERN =
            "((%s[.]){3}%s|([0-9a-f]{1,4}:){7}[0-9a-f]{1,4}):%s".formatted(OCTET, OCTET, PORT);

    /// How many polling intervals a peer that is not the coordinator waits between reads of the
    /// store.
    private static final int FOLLOWER_INTERVALS = 6;

    /// In a large mesh peers check more rarely, so that about this many check in each interval.
    private static final int READERS = 25;

    /// Where the list is kept: a discovery protocol of JGroups, which supplies the format.
    ///
    /// JGroups would access the store on the threads that start the channel and install views, and
    /// only log its failures. So implementations turn that off, including the removal of their own
    /// entry when they stop, which the next coordinator does. Only [SharedList#find] calls these
    /// methods, which may block.
    interface Store {
        /// Reads up to [#MAX_ENTRIES] entries of this mesh.
        Listing list() throws IOException;

        /// Brings the last listing up to date.
        ///
        /// @param members of the coordinator's view; empty if this peer resigns
        /// @param expired entries to remove
        void update(List<PingData> members, Set<Address> expired) throws IOException;

        /// See [Source#advice].
        String advice();
    }

    /// @param warning names what could not be read
    record Listing(List<PingData> entries, Optional<String> warning) {}

    private final Store store;
    private final Supplier<View> view;
    private final LongSupplier nanoTime;
    private volatile @Nullable Address coordinator;
    private Map<Address, Long> nonMemberSince = Map.of();

    /// @param view returns the current peers, with this peer as the view's creator
    SharedList(Store store, Supplier<View> view, LongSupplier nanoTime) {
        this.store = store;
        this.view = view;
        this.nanoTime = nanoTime;
    }

    @Override
    public String advice() {
        return store.advice();
    }

    @Override
    public int intervals() {
        View current = view.get();
        if (current.getCreator().equals(coordinator)) {
            return 1;
        }
        return Math.max(
                current.containsMember(coordinator) ? FOLLOWER_INTERVALS : 1,
                current.size() / READERS);
    }

    /// Returns the listed peers that are not in the view. The newest come first, since old ones are
    /// more likely dead.
    @Override
    public Found find() throws IOException {
        Listing listing = store.list();
        View current = view.get();
        Set<Address> members = Set.copyOf(current.getMembers());
        long now = nanoTime.getAsLong();
        Map<Address, Long> since = new HashMap<>();
        List<PingData> nonMembers =
                listing.entries().stream()
                        .filter(it -> !members.contains(it.getAddress()))
                        .toList();
        nonMembers.forEach(it ->
                since.put(it.getAddress(), nonMemberSince.getOrDefault(it.getAddress(), now)));
        nonMemberSince = since;
        List<InetSocketAddress> addresses =
                nonMembers.stream()
                        .sorted(
                                Comparator.comparingLong(
                                        it -> now - since.getOrDefault(it.getAddress(), now)))
                        .map(it -> NettyTransport.socketAddress(it.getPhysicalAddr()))
                        .distinct()
                        .limit(AddressBook.MAX_PER_SOURCE)
                        .toList();
        try {
            maintain(listing, current, now);
            return new Found(addresses, listing.warning());
        } catch (IOException readOnly) {
            return new Found(addresses, Optional.of("cannot write: " + readOnly.getMessage()));
        }
    }

    private void maintain(Listing listing, View current, long now) throws IOException {
        Address self = current.getCreator();
        List<Address> claims =
                listing.entries().stream()
                        .filter(PingData::isCoord)
                        .map(PingData::getAddress)
                        .filter(it -> !nonMemberSince.containsKey(it))
                        .sorted()
                        .toList();
        coordinator = claims.isEmpty() ? self : claims.getFirst();
        if (self.equals(coordinator)) {
            store.update(
                    current.getMembers().stream()
                            .sorted()
                            .map(it -> entry(it).coord(it.equals(self)))
                            .toList(),
                    nonMemberSince.entrySet().stream()
                            .filter(it -> now - it.getValue() > EXPIRY.toNanos())
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet()));
        } else if (claims.contains(self)) {
            store.update(List.of(), Set.of());
        }
    }

    private static PingData entry(Address member) {
        Destination peer = PeerAddress.read(member).orElseThrow();
        return new PingData(member, true, peer.peer().toString(), new IpAddress(peer.listens()));
    }

    /// The entries that a list lacks, or has with other values. [PingData#equals] ignores these
    /// values.
    static List<PingData> missing(List<PingData> entries, List<PingData> listed) {
        Function<PingData, List<Object>> values =
                it -> List.of(it.getAddress(), it.getPhysicalAddr(), it.isCoord());
        Set<List<Object>> there = listed.stream().map(values).collect(Collectors.toSet());
        return entries.stream().filter(it -> !there.contains(values.apply(it))).toList();
    }
}

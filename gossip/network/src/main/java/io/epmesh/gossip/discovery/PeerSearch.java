package io.epmesh.gossip.discovery;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// A peer's search for other peers, with any JGroups stack: where to look, what has failed there,
/// and when to stop waiting. The thread `gossip-join` drives the search; any thread may query it.
public final class PeerSearch implements AutoCloseable {
    /// The label under which problems are reported for addresses that no `join` target names.
    private static final String OTHER_PEERS = "peers";

    private final AddressBook book;
    private final JoinProblems problems = new JoinProblems();
    private final Seeds seeds;
    private final InitialDiscovery initial;
    private final Optional<RememberedPeers> memory;
    private final Duration alone;
    private final LongSupplier nanoTime;

    private volatile List<InetSocketAddress> remembered = List.of();

    private Optional<MeshKey> key = Optional.empty(); // owned by the thread gossip-join
    private long lastPeerSeenAt; // owned by the thread gossip-join

    /// A search that has not started.
    ///
    /// @param alone a peer that is alone for this long logs why
    /// @param source a source that takes longer is reported as hanging
    public PeerSearch(NetworkSettings settings, Duration alone, Duration source) {
        this(settings, alone, source, System::nanoTime);
    }

    PeerSearch(NetworkSettings settings, Duration alone, Duration source, LongSupplier nanoTime) {
        this.alone = alone;
        this.nanoTime = nanoTime;
        book = new AddressBook(settings.self(), nanoTime, new SplittableRandom());
        seeds = new Seeds(settings.join().targets(), book, problems, source);
        initial =
                new InitialDiscovery(
                        settings.join().targets(),
                        seeds::answers,
                        this::isKeyRefused,
                        this::hasNoPeer,
                        nanoTime);
        memory = settings.join().remembered().map(RememberedPeers::new);
    }

    public AddressBook book() {
        return book;
    }

    public Seeds seeds() {
        return seeds;
    }

    public JoinProblems problems() {
        return problems;
    }

    public InitialDiscovery initial() {
        return initial;
    }

    /// Loads the peer addresses that were saved before the restart, and starts to resolve the
    /// `join` targets.
    public void start() throws InterruptedException {
        remembered = memory.map(RememberedPeers::load).orElse(List.of());
        book.remember(remembered);
        initial.remember(remembered);
        seeds.resolve();
    }

    /// Call this before the transport uses a key. Gossip hears of a replaced key before the file
    /// records it, so a crash in between repeats the notice.
    public void changeKey(MeshKey next, Network.Listener listener) {
        if (memory.filter(it -> !it.belongsTo(next)).isPresent()) {
            listener.keyReplaced();
        }
        use(next);
        save();
    }

    /// Whether a target of `join` leads to this peer.
    private boolean namesThisPeer() {
        return seeds.of(_ -> true).stream().anyMatch(initial::isSelf);
    }

    /// Sets the mesh key that this peer uses from now on. The key counts as proven if the
    /// remembered peers were met with it.
    void use(MeshKey next) {
        key = Optional.of(next);
        memory.ifPresent(it -> it.use(next));
        problems.setKeyProven(memory.filter(it -> it.wereMetWith(next)).isPresent());
    }

    /// The port is open, for the first time or at a new address.
    public void listens(InetSocketAddress bound, InetSocketAddress advertised) {
        book.listens(advertised);
        initial.listens(bound, advertised);
        lastPeerSeenAt = nanoTime.getAsLong();
    }

    /// Saves the addresses of the peers that were met, and logs why a peer stays alone. Call it
    /// every few seconds.
    public void review() {
        book.refusedKey(problems.refusingKey());
        if (!book.living().isEmpty()) {
            lastPeerSeenAt = nanoTime.getAsLong();
            problems.joined();
            problems.setKeyProven(true);
            key.ifPresent(now -> memory.ifPresent(it -> it.metWith(now)));
        } else if (nanoTime.getAsLong() - lastPeerSeenAt > alone.toNanos()) {
            reported().forEach(problems::logDials);
        }
        save();
    }

    private void save() {
        memory.ifPresent(it -> it.store(book.met()));
    }

    /// The addresses of the hosts that `join` names, as far as they are resolved.
    public List<InetAddress> namedHosts() {
        return hosts(
                seeds.of(it ->
                        it instanceof JoinTarget.Peer
                                || it instanceof JoinTarget.DnsName
                                || it instanceof JoinTarget.Service));
    }

    /// The hosts that any target of `join` has given, including shared lists and multicast.
    public List<InetAddress> foundHosts() {
        return hosts(seeds.of(_ -> true));
    }

    /// The hosts where this peer met others before it restarted.
    public List<InetAddress> rememberedHosts() {
        return hosts(remembered);
    }

    private static List<InetAddress> hosts(List<InetSocketAddress> addresses) {
        return addresses.stream().map(InetSocketAddress::getAddress).toList();
    }

    /// Why the addresses of the peers that were met cannot be saved; empty if they can.
    public Optional<IOException> rememberFailure() {
        return memory.flatMap(RememberedPeers::failure);
    }

    /// The sources and paths that fail and, while this peer is alone, why it meets no other.
    public NetworkReport report() {
        List<JoinProblem> all = new ArrayList<>(problems.ofSources());
        all.addAll(problems.ofPaths());
        if (book.living().isEmpty()) {
            reported()
                    .forEach(
                            (target, addresses) -> all.addAll(problems.ofDials(target, addresses)));
        }
        return new NetworkReport(all, problems.otherKeys(), Optional.empty());
    }

    /// Whether the mesh is running but uses a different key, in which case this peer must not start
    /// alone.
    ///
    /// Only outgoing connections count, so that clients which connect with a wrong key cannot delay
    /// the start. The address of a former peer may belong to another mesh by now, so it counts only
    /// if this peer's current key has never worked. If this peer is itself a seed and its key has
    /// worked, at least two addresses must refuse the key.
    private boolean isKeyRefused() {
        Set<InetSocketAddress> refusing = problems.refusingKey();
        long refusals =
                reported().values().stream()
                        .flatMap(List::stream)
                        .filter(refusing::contains)
                        .distinct()
                        .count();
        boolean hasVote = problems.isKeyProven() && namesThisPeer();
        return refusals > (hasVote ? 1 : 0);
    }

    /// Whether the host of a seed has answered that nothing listens on its gossip port.
    private boolean hasNoPeer(InetSocketAddress seed) {
        return problems.isRefused(seed)
                && seeds.alternativeTo(seed).filter(problems::failedAfterConnecting).isEmpty();
    }

    /// The addresses whose failures matter, by the label of their target.
    private Map<String, List<InetSocketAddress>> reported() {
        Map<String, List<InetSocketAddress>> all = new LinkedHashMap<>();
        seeds.all()
                .forEach((target, found) ->
                        all.computeIfAbsent(target.label(), _ -> new ArrayList<>())
                                .addAll(toReport(found)));
        if (!problems.isKeyProven()) {
            Set<InetSocketAddress> others = new HashSet<>(problems.refusingKey());
            all.values().forEach(named -> named.forEach(others::remove));
            all.computeIfAbsent(OTHER_PEERS, _ -> new ArrayList<>()).addAll(others);
        }
        return all;
    }

    /// Leaves out this peer itself, and adds a seed's other port if something listens there.
    private List<InetSocketAddress> toReport(List<InetSocketAddress> addresses) {
        Stream<InetSocketAddress> others =
                addresses.stream()
                        .flatMap(it -> seeds.alternativeTo(it).stream())
                        .filter(problems::failedAfterConnecting);
        return Stream.concat(
                        others,
                        addresses.stream()
                                .limit(AddressBook.MAX_PER_SOURCE)
                                .filter(it -> !initial.isSelf(it)))
                .toList();
    }

    @Override
    public void close() {
        seeds.close();
    }
}

package io.epmesh.gossip.discovery;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Resolves the targets of `join` to addresses, and passes these on to the [AddressBook].
/// Thread-safe: its monitor guards the addresses.
public final class Seeds implements AutoCloseable {
    /// How long a peer waits for DNS before it chooses the address to listen on.
    private static final long RESOLVE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final AddressBook book;
    private final JoinProblems problems;
    private final Duration timeout;
    private final Map<JoinTarget, List<InetSocketAddress>> found = new LinkedHashMap<>();
    private Map<InetSocketAddress, InetSocketAddress> alternatives = Map.of();
    private int defaultPort;

    /// The last answer of each target, before the default port is filled in.
    private final Map<JoinTarget, List<InetSocketAddress>> answered = new HashMap<>();

    private final List<Poller> resolvers = new ArrayList<>(); // owned by the thread gossip-join

    /// Seeds that are not resolved yet.
    ///
    /// @param timeout after which a source is reported as hanging
    public Seeds(
            List<JoinTarget> targets, AddressBook book, JoinProblems problems, Duration timeout) {
        this.timeout = timeout;
        this.book = book;
        this.problems = problems;
        targets.forEach(target -> found.put(target, List.of()));
    }

    /// Starts to resolve host names, and waits a moment for the answers.
    public void resolve() throws InterruptedException {
        resolve(Duration.ofNanos(RESOLVE_WAIT_NANOS));
    }

    /// Starts to resolve host names, and waits at most `wait` for the answers.
    public void resolve(Duration wait) throws InterruptedException {
        for (JoinTarget target : all().keySet()) {
            if (target instanceof JoinTarget.Peer(String host, int port, _)) {
                resolve(target, host, port);
            } else if (target instanceof JoinTarget.DnsName(String host, int port, _)) {
                resolve(target, host, port);
            }
        }
        long deadline = System.nanoTime() + wait.toNanos();
        for (Poller resolver : resolvers) {
            resolver.awaitFirst(deadline);
        }
    }

    private void resolve(JoinTarget target, String host, int port) {
        Addresses.parse(host)
                .ifPresentOrElse(
                        it -> offer(target, List.of(new InetSocketAddress(it, port))),
                        () -> resolvers.add(poll(target, new DnsSource(host, port))));
    }

    /// Keeps the addresses of a target current, until the result is closed.
    public Poller poll(JoinTarget target, Source source) {
        return new Poller(
                target.label(), source, timeout, addresses -> offer(target, addresses), problems);
    }

    /// Sets the port of the targets whose port is 0. With a stack file, it is known only when the
    /// transport has bound it.
    public synchronized void setDefaultPort(int port) {
        defaultPort = port;
        Map.copyOf(answered).forEach(this::offer);
    }

    /// Replaces the addresses of a target. All single hosts count as one source, so that they share
    /// its rate of attempts.
    public synchronized void offer(JoinTarget target, List<InetSocketAddress> answer) {
        List<InetSocketAddress> addresses =
                answer.stream()
                        .map(it ->
                                it.getPort() == 0
                                        ? new InetSocketAddress(it.getAddress(), defaultPort)
                                        : it)
                        .toList();
        if (!addresses.equals(found.put(target, addresses))) {
            alternatives = findAlternatives();
            book.alternatives(alternatives);
        }
        answered.put(target, answer);
        if (target instanceof JoinTarget.Peer) {
            book.offer("hosts", of(JoinTarget.Peer.class::isInstance));
        } else {
            book.offer(target.toString(), addresses);
        }
    }

    /// Maps each seed address to the same host at its target's other port. The local host is left
    /// out, because its other port may belong to an Erlang node. So is a host whose other port is a
    /// seed too, because that host runs two peers.
    private Map<InetSocketAddress, InetSocketAddress> findAlternatives() {
        Set<InetSocketAddress> listed = Set.copyOf(of(_ -> true));
        Map<InetSocketAddress, InetSocketAddress> all = new HashMap<>();
        found.forEach((target, addresses) ->
                target.otherPort()
                        .ifPresent(port ->
                                addresses.forEach(it ->
                                        all.put(
                                                it,
                                                new InetSocketAddress(it.getAddress(), port)))));
        all.values().removeIf(it -> listed.contains(it) || OwnAddresses.contains(it.getAddress()));
        return all;
    }

    /// The same host at its target's [JoinTarget#otherPort], if it is tried there too.
    public synchronized Optional<InetSocketAddress> alternativeTo(InetSocketAddress address) {
        return Optional.ofNullable(alternatives.get(address));
    }

    public synchronized List<InetSocketAddress> of(Predicate<JoinTarget> which) {
        return found.entrySet().stream()
                .filter(it -> which.test(it.getKey()))
                .flatMap(it -> it.getValue().stream())
                .distinct()
                .toList();
    }

    public synchronized Map<JoinTarget, List<InetSocketAddress>> all() {
        return new LinkedHashMap<>(found);
    }

    /// The addresses of the targets that have answered at least once.
    public synchronized Map<JoinTarget, List<InetSocketAddress>> answers() {
        Map<JoinTarget, List<InetSocketAddress>> answers = all();
        answers.keySet().retainAll(answered.keySet());
        return answers;
    }

    @Override
    public void close() {
        resolvers.forEach(Poller::close);
    }
}

package io.epmesh.gossip.discovery;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.ShellLine;
import io.epmesh.base.system.SocketError;
import io.epmesh.gossip.transport.DialFailure;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;

/// Collects what keeps this peer from finding others, and logs each problem once. Thread-safe.
public final class JoinProblems {
    private static final System.Logger LOG = System.getLogger(JoinProblems.class.getName());

    /// A source may list thousands of dead addresses. A few examples show what is wrong.
    private static final int MAX_EXAMPLES = 3;

    private static final int MAX_OTHER_KEYS = 64;
    private static final int EPMD_PORT = 4369;

    /// After this many stalled connections to a host, its path is reported as dropping large
    /// packets. A partition stalls only the one or two connections that are open. More stalls mean
    /// that new connections were opened in between, so small packets get through.
    private static final int STALLS_OF_A_BAD_PATH = 3;

    private final ConcurrentMap<String, JoinProblem> sources = new ConcurrentHashMap<>();
    private final Cache<InetSocketAddress, DialFailure> dials =
            Caffeine.newBuilder().maximumSize(AddressBook.MAX_MET).executor(Runnable::run).build();

    /// For each host, how many connections have stalled on large packets since a large packet last
    /// got through.
    private final Cache<InetAddress, Integer> stalls =
            Caffeine.newBuilder()
                    .maximumSize(AddressBook.MAX_MET)
                    .expireAfterWrite(Duration.ofMinutes(1))
                    .executor(Runnable::run)
                    .build();

    private final Cache<InetAddress, String> otherKeys =
            Caffeine.newBuilder()
                    .maximumSize(MAX_OTHER_KEYS)
                    .expireAfterWrite(Duration.ofMinutes(1))
                    .executor(Runnable::run)
                    .build();

    private record Logged(String target, DialFailure.Step step) {}

    private final Set<Logged> logged = ConcurrentHashMap.newKeySet();

    /// The kinds of failure of an address source. Each kind is logged once until the source works
    /// again, so that one kind does not hide another.
    public enum Fault {
        HANGS,
        FAILS,
        WARNS
    }

    private final Map<String, Set<Fault>> faults = new ConcurrentHashMap<>();

    private volatile boolean isKeyProven;

    public JoinProblems() {}

    public void fails(Fault fault, JoinProblem problem) {
        sources.put(problem.target(), problem);
        if (faults.computeIfAbsent(problem.target(), _ -> ConcurrentHashMap.newKeySet())
                .add(fault)) {
            log(problem);
        }
    }

    public void works(String target) {
        faults.remove(target);
        if (sources.remove(target) != null) {
            LOG.log(Level.INFO, "join {0}: works again", target);
        }
    }

    /// Records why a dial has failed. If this peer's key has never worked, a key mismatch is not
    /// overwritten by later failures: the key is still wrong if the remote peer goes down
    /// afterwards.
    public void failed(InetSocketAddress address, DialFailure failure) {
        dials.asMap()
                .merge(
                        address,
                        failure,
                        (old, _) ->
                                old.step() == DialFailure.Step.KEY && !isKeyProven ? old : failure);
    }

    /// Whether this peer has met others with its present key.
    boolean isKeyProven() {
        return isKeyProven;
    }

    void setKeyProven(boolean is) {
        isKeyProven = is;
    }

    /// The addresses whose dials failed because the remote peer has a different mesh key.
    Set<InetSocketAddress> refusingKey() {
        return dials.asMap().entrySet().stream()
                .filter(it -> it.getValue().step() == DialFailure.Step.KEY)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// The addresses to which the last dial could not connect.
    public List<InetSocketAddress> unconnected() {
        return dials.asMap().keySet().stream().filter(it -> !failedAfterConnecting(it)).toList();
    }

    /// Records that a connection to or from `host` failed because the host has a different mesh
    /// key.
    public void otherKey(InetAddress host) {
        otherKeys.put(host, Addresses.text(host));
    }

    /// Records that `host` and this peer have accepted each other's keys.
    public void keyAccepted(InetAddress host) {
        otherKeys.invalidate(host);
    }

    /// The hosts that have used another key in the last minute, and no accepted key since then.
    List<String> otherKeys() {
        return otherKeys.asMap().values().stream().sorted().toList();
    }

    public void answered(InetSocketAddress address) {
        dials.invalidate(address);
    }

    /// Whether the last dial of an address reached its host, where nothing listened.
    boolean isRefused(InetSocketAddress address) {
        DialFailure failure = dials.getIfPresent(address);
        return failure != null
                && failure.step() == DialFailure.Step.CONNECT
                && SocketError.CONNECTION_REFUSED.isIn(failure.reason());
    }

    /// Whether an address accepted the last connection, which then failed.
    public boolean failedAfterConnecting(InetSocketAddress address) {
        DialFailure failure = dials.getIfPresent(address);
        return failure != null && failure.step() != DialFailure.Step.CONNECT;
    }

    /// One more connection to a host has stalled on large packets.
    public void largePacketsLost(InetAddress host) {
        if (stalls.asMap().merge(host, 1, Integer::sum) == STALLS_OF_A_BAD_PATH) {
            log(pathProblem(host));
        }
    }

    public void largePacketsArrived(InetAddress host) {
        stalls.invalidate(host);
    }

    /// The hosts that small packets reach, but large ones do not.
    public List<JoinProblem> ofPaths() {
        return stalls.asMap().entrySet().stream()
                .filter(it -> it.getValue() >= STALLS_OF_A_BAD_PATH)
                .limit(MAX_EXAMPLES)
                .map(it -> pathProblem(it.getKey()))
                .toList();
    }

    /// The sources that fail now.
    public List<JoinProblem> ofSources() {
        return sources.values().stream().sorted(Comparator.comparing(JoinProblem::target)).toList();
    }

    /// Why the addresses of a target did not lead to a peer.
    public List<JoinProblem> ofDials(String target, List<InetSocketAddress> addresses) {
        return dials.getAllPresent(addresses).entrySet().stream()
                .limit(MAX_EXAMPLES)
                .map(it -> problem(target, it.getKey(), it.getValue()))
                .toList();
    }

    /// Logs why dials to a target's addresses fail. Each kind of failure is logged once for each
    /// target, until [#joined] is called.
    public void logDials(String target, List<InetSocketAddress> addresses) {
        dials.getAllPresent(addresses)
                .forEach((address, failure) -> {
                    if (logged.add(new Logged(target, failure.step()))) {
                        log(problem(target, address, failure));
                    }
                });
    }

    /// This peer has met another, so earlier dial failures are irrelevant.
    public void joined() {
        logged.clear();
        dials.invalidateAll();
    }

    private static JoinProblem problem(
            String target, InetSocketAddress address, DialFailure failure) {
        String where =
                "%s (%s)"
                        .formatted(
                                HostPort.text(
                                        address.getAddress().getHostAddress(), address.getPort()),
                                failure.reason());
        if (address.getPort() == EPMD_PORT && failure.step() != DialFailure.Step.KEY) {
            return new JoinProblem(target, "no peer gossips at " + where, JoinProblem.NOT_EPMD);
        }
        return switch (failure.step()) {
            case CONNECT ->
                    new JoinProblem(
                            target,
                            "cannot connect to " + where,
                            "start the peer there with the same key-file, or open its gossip port to this host; if it runs, compare the port with GOSSIP in 'epmesh peers' there");
            case TLS ->
                    new JoinProblem(
                            target,
                            "connected, but TLS fails with " + where,
                            "make sure that this is a peer's gossip port (usually 4370), and that the peer there has a key-file");
            case KEY ->
                    new JoinProblem(
                            target,
                            "connected, but TLS fails with " + where,
                            "the keys differ: copy one key-file to all hosts, and restart this peer");
            case ANSWER ->
                    new JoinProblem(
                            target,
                            "connected, but no answer from " + where,
                            "make sure that this is a peer's gossip port, and that mesh-name and"
                                    + " key-file are the same there");
        };
    }

    /// Describes a path that drops large packets. The label `path to ADDRESS` differs from that of
    /// every `join` target, so that another problem with the same address does not hide this
    /// problem.
    private static JoinProblem pathProblem(InetAddress host) {
        String address = Addresses.text(host);
        return new JoinProblem(
                "path to " + address,
                "connections open, but large packets are lost",
                ("try %s. If only large pings fail, lower this host's MTU to"
                                + " the path's, or let ICMP through; otherwise the link keeps"
                                + " failing")
                        .formatted(ShellLine.advice("ping -M do -s 1472", address)));
    }

    private static void log(JoinProblem problem) {
        LOG.log(
                Level.WARNING,
                "join {0}: {1}: {2}",
                problem.target(),
                problem.text(),
                problem.advice());
    }
}

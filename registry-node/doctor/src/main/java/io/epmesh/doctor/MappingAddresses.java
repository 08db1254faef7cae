package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.PeerHosts;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Finds mappings whose host name no longer resolves to the stored address. These are notes, not
/// failures, because a name may resolve differently on each host, and a resolver may be out of
/// date. Not thread-safe.
final class MappingAddresses {
    /// The maximum number of host names to resolve. They are resolved in parallel.
    static final int MAX_NAMES = 32;

    private static final String STEP = "mapping";
    private static final Executor THREADS = Thread.ofPlatform().name("resolve").daemon()::start;

    private final PeerHosts hosts;
    private final List<String> namesHere;
    private final Inspector inspector;
    private final CheckResults results;
    private final Map<String, CompletableFuture<List<InetAddress>>> answers = new HashMap<>();

    MappingAddresses(List<PeerEntry> peers, Inspector inspector, CheckResults results) {
        this.hosts = PeerHosts.of(peers);
        this.namesHere =
                peers.stream().filter(PeerEntry::self).flatMap(it -> it.hosts().stream()).toList();
        this.inspector = inspector;
        this.results = results;
    }

    /// Asks the peer for the newest mappings that this host uses.
    List<MappingEntry> usedHere() {
        return inspector.mappings().stream().filter(this::appliesHere).toList();
    }

    void ofMesh() {
        List<MappingEntry> named = usedHere().stream().filter(it -> isName(hostOf(it))).toList();
        List<String> names =
                named.stream()
                        .map(MappingAddresses::hostOf)
                        .distinct()
                        .filter(it -> peerOf(it).isEmpty())
                        .toList();
        names.stream().limit(MAX_NAMES).forEach(this::ask);
        List<MappingEntry> outdated =
                named.stream()
                        .filter(it ->
                                answers.containsKey(hostOf(it)) || peerOf(hostOf(it)).isPresent())
                        .filter(it -> elsewhere(hostOf(it), it).isPresent())
                        .toList();
        results.reportFirst(
                outdated,
                this::reportOutdated,
                STEP,
                "mappings whose host is elsewhere",
                "'epmesh doctor' names them when these are corrected");
        if (names.size() > MAX_NAMES) {
            results.skipped(
                    STEP,
                    "only %d of the mappings' %d host names were resolved again"
                            .formatted(MAX_NAMES, names.size()),
                    "'epmesh doctor NODE' checks the mapping of any node");
        }
    }

    /// Checks the mapping of one node.
    ///
    /// @return the advice for a port that does not answer, if the address is the likelier cause
    Optional<String> ofNode(FullName node) {
        return inspector.mappings(node).stream()
                .filter(this::appliesHere)
                .findFirst()
                .flatMap(this::check);
    }

    private Optional<String> check(MappingEntry mapping) {
        String host = mapping.node().host();
        if (peerOf(host).filter(it -> it.has(mapping.address())).isPresent()) {
            checkResolver(host, mapping);
        }
        if (isName(hostOf(mapping))) {
            return reportOutdated(mapping);
        }
        // The mapping has an explicit address, which may differ from the node's host on purpose,
        // for example for a gateway. So only return advice, and report nothing.
        return Optional.of(host)
                .filter(MappingAddresses::isName)
                .flatMap(it -> elsewhere(it, mapping))
                .map(now ->
                        "%s is at %s, not at the mapping's address; if the node is there: %s; otherwise start it on this port, or open the port to this host"
                                .formatted(host, now, command(mapping, "")));
    }

    /// Adds a note if the system resolves `host` to another host than the mapping's. The mapping
    /// uses the address of that host's peer, but nodes without the Erlang client use the system's
    /// resolver.
    private void checkResolver(String host, MappingEntry mapping) {
        if (isName(host)) {
            resolvedElsewhere(host, mapping)
                    .ifPresent(other ->
                            results.note(
                                    STEP,
                                    "%s leads to the peer of %s at %s, but the system resolves %s to %s"
                                            .formatted(
                                                    mapping.node(),
                                                    host,
                                                    Addresses.compress(mapping.address()),
                                                    host,
                                                    other),
                                    "nodes without the Erlang client use the system's address; if that is out of date, correct DNS or the hosts file"));
        }
    }

    private Optional<String> reportOutdated(MappingEntry mapping) {
        String host = hostOf(mapping);
        Optional<String> now = elsewhere(host, mapping);
        if (now.isEmpty()) {
            return Optional.empty();
        }
        String command = command(mapping, mapping.host().map(it -> it + ":").orElse(""));
        results.note(
                STEP,
                "%s leads to %s, but %s is now at %s"
                        .formatted(
                                mapping.node(),
                                Addresses.compress(mapping.address()),
                                host,
                                now.get()),
                "if the node is there, add the mapping again: " + command);
        return Optional.of("the mapping is out of date; add it again: " + command);
    }

    /// The current address of `host`, from its peer or otherwise from the resolver. Empty if the
    /// mapping already points to that host.
    private Optional<String> elsewhere(String host, MappingEntry mapping) {
        Optional<PeerHosts.Host> peer = peerOf(host);
        return peer.isEmpty()
                ? resolvedElsewhere(host, mapping)
                : peer.filter(it -> !it.has(mapping.address()))
                        .map(it -> Addresses.compress(it.advertise().getFirst()));
    }

    /// The resolver's address for `host`, if it is not on the host that the mapping points to.
    /// Unknown names and loopback results are ignored, because the mapping may have been added on a
    /// host that resolves the name differently.
    private Optional<String> resolvedElsewhere(String host, MappingEntry mapping) {
        ask(host);
        List<InetAddress> found =
                Objects.requireNonNull(answers.get(host)).join().stream()
                        .filter(it -> !it.isLoopbackAddress())
                        .toList();
        Optional<InetAddress> mapped = Addresses.parseRemote(mapping.address());
        Optional<PeerHosts.Host> peer = hosts.advertising(mapping.address());
        boolean isSameHost =
                found.stream()
                        .anyMatch(it ->
                                mapped.equals(Optional.of(it))
                                        || peer.filter(own -> own.has(it.getHostAddress()))
                                                .isPresent());
        return isSameHost ? Optional.empty() : found.stream().findFirst().map(Addresses::text);
    }

    private void ask(String host) {
        answers.computeIfAbsent(
                host, _ -> CompletableFuture.supplyAsync(() -> inspector.resolve(host), THREADS));
    }

    private Optional<PeerHosts.Host> peerOf(String host) {
        return hosts.named(host).filter(PeerHosts.Host::isLiving);
    }

    private boolean appliesHere(MappingEntry mapping) {
        return !mapping.node().hasLoopbackHost()
                || mapping.writer().filter(namesHere::contains).isPresent();
    }

    private static String hostOf(MappingEntry mapping) {
        return mapping.host().orElse(mapping.node().host());
    }

    /// Whether a host is a name that means the same on all hosts.
    private static boolean isName(String host) {
        return !host.contains(":")
                && Addresses.parse(host).isEmpty()
                && !new FullName("x", host).hasLoopbackHost();
    }

    private static String command(MappingEntry mapping, String hostAndColon) {
        String start =
                "epmesh add-node"
                        + (mapping.override() ? " --override" : "")
                        + (mapping.member() ? " --member" : "");
        return ShellLine.advice(start, mapping.node(), hostAndColon + mapping.port());
    }
}

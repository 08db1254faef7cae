package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Finds mappings at whose port nothing answers. Their nodes may be stopped on purpose, so these
/// are notes.
record MappingPorts(Inspector inspector, CheckResults results) {
    /// How many mappings are dialled. All are dialled at once, so the check takes one timeout.
    static final int MAX_DIALLED = 128;

    private static final String STEP = "mapping";
    private static final String ADVICE =
            "start the node or open its port, correct the mapping with 'epmesh add-node',"
                    + " or remove it with 'epmesh remove-node'";

    /// Probes the mapped ports, and reports those that do not answer. Each probe has a platform
    /// thread, because it must close its socket without waiting behind other probes.
    ///
    /// @param names the mesh's entries, which mark the nodes that must not be probed, such as C
    ///   nodes
    void check(List<MappingEntry> all, List<NodeEntry> names) {
        Set<FullName> excluded =
                names.stream()
                        .filter(it -> !it.mayProbe())
                        .map(NodeEntry::node)
                        .collect(Collectors.toSet());
        List<MappingEntry> mappings =
                all.stream().filter(it -> !excluded.contains(it.node())).toList();
        List<CompletableFuture<Optional<String>>> dials =
                mappings.stream()
                        .sorted(Comparator.comparing(MappingEntry::when).reversed())
                        .limit(MAX_DIALLED)
                        .map(it ->
                                CompletableFuture.supplyAsync(
                                        () -> problem(it), Thread.ofPlatform().name("dial")::start))
                        .toList();
        List<String> problems = dials.stream().flatMap(it -> it.join().stream()).toList();
        results.reportFirst(
                problems,
                it -> results.note(STEP, it, ADVICE),
                STEP,
                "mappings that do not answer",
                "'epmesh doctor' names them when these are corrected");
        if (mappings.size() > MAX_DIALLED) {
            results.skipped(
                    STEP,
                    "only the newest %d of %d mappings were dialled"
                            .formatted(MAX_DIALLED, mappings.size()),
                    "'epmesh doctor NODE' checks the mapping of any node");
        }
    }

    private Optional<String> problem(MappingEntry mapping) {
        String place = HostPort.text(Addresses.compress(mapping.address()), mapping.port());
        return Addresses.parseRemote(mapping.address())
                .flatMap(it -> inspector.probePort(new InetSocketAddress(it, mapping.port())))
                .map(reason ->
                        "%s does not answer this host at %s: %s"
                                .formatted(mapping.node(), place, reason));
    }
}

package io.epmesh.cli.mappings;

import io.epmesh.cli.mappings.MappingFile.Detail;
import io.epmesh.cli.mappings.MappingFile.Diagnostic;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.PeerHosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Compares the rows of a file with the mesh, and resolves their hosts, before anything is written.
/// Not thread-safe.
final class ImportPlan {
    /// What an import does with a row.
    enum Action {
        ADDED,
        REPLACED,
        UNCHANGED,
        /// A `localhost` name of another host, which would mean a different node here.
        SKIPPED
    }

    private final List<String> localHostNames = new ArrayList<>();
    private final PeerHosts hosts;
    private final Map<String, List<String>> resolved = new HashMap<>();
    private final Map<FullName, MappingEntry> existing = new HashMap<>();
    private final Map<FullName, Row> seen = new HashMap<>();
    private final Map<Action, List<Row>> rows = new EnumMap<>(Action.class);
    private final List<Diagnostic> errors = new ArrayList<>();

    ImportPlan(List<Row> file, List<PeerEntry> peers, List<MappingEntry> mappings) {
        hosts = PeerHosts.of(peers);
        peers.stream().filter(PeerEntry::self).forEach(it -> localHostNames.addAll(it.hosts()));
        mappings.stream()
                .filter(it -> appliesHere(it.node(), it.writer()))
                .forEach(it -> existing.put(it.node(), it));
        file.forEach(this::addRow);
    }

    /// {@return whether the file has a mapping for this host}
    boolean hasMappings() {
        return !seen.isEmpty();
    }

    /// The existing mappings that match a pattern and are not in the file.
    List<FullName> missingFromFile(Glob pattern) {
        return NaturalOrder.byNode(
                existing.keySet().stream()
                        .filter(it -> pattern.matches(it) && !seen.containsKey(it))
                        .toList(),
                Function.identity());
    }

    /// The writes, with the removals last.
    ///
    /// @param mayBeBehind whether the peer may lack writes of other peers. The unchanged rows are
    ///   then written too, which supersedes those writes
    List<ImportChange> changes(List<FullName> removals, boolean mayBeBehind) {
        List<ImportChange> changes = new ArrayList<>();
        rows(Action.REPLACED).forEach(row -> changes.add(ImportChange.of(row)));
        if (mayBeBehind) {
            rows(Action.UNCHANGED).forEach(row -> changes.add(ImportChange.of(row)));
        }
        rows(Action.ADDED).forEach(row -> changes.add(ImportChange.of(row)));
        removals.forEach(node -> changes.add(ImportChange.removal(node)));
        return changes;
    }

    /// The rows with this action. All but the skipped ones have an address.
    List<Row> rows(Action action) {
        return rows.computeIfAbsent(action, _ -> new ArrayList<>());
    }

    List<Diagnostic> errors() {
        return errors;
    }

    private boolean appliesHere(FullName node, Optional<String> writer) {
        return !node.hasLoopbackHost() || writer.map(localHostNames::contains).orElse(true);
    }

    private void addRow(Row row) {
        FullName node = row.request().node();
        if (!appliesHere(node, row.writer())) {
            rows(Action.SKIPPED).add(row);
            return;
        }
        Row first = seen.putIfAbsent(node, row);
        if (first == null) {
            compare(row);
        } else if (!first.request().equals(row.request())) {
            String text =
                    "%s differs from line %s (expected: one mapping for a node)"
                            .formatted(node, first.position());
            errors.add(new Diagnostic(row.position(), text));
        }
    }

    private void compare(Row row) {
        MappingRequest request = row.request();
        MappingEntry old = existing.get(request.node());
        // No deadline runs while a file is checked, so a slow resolver does no harm.
        Function<String, Optional<String>> resolver = host -> addressOf(host, request.node());
        Optional<MappingTarget> target = MappingTarget.of(request, hosts, resolver, resolver);
        if (target.isEmpty()) {
            String text =
                    "host '%s' does not resolve here (expected: a known host, or ADDRESS:PORT)"
                            .formatted(request.hostName());
            errors.add(new Diagnostic(row.position(), text));
        } else if (old != null && leadsTo(old, target.get(), request) && isUnchanged(old, row)) {
            MappingRequest same =
                    new MappingRequest(
                            old.node(),
                            old.value(),
                            Optional.of(old.address()),
                            Optional.of(old.target()));
            rows(Action.UNCHANGED).add(row.with(same));
        } else {
            rows(old == null ? Action.ADDED : Action.REPLACED)
                    .add(row.with(request.to(target.get(), hosts)));
        }
    }

    /// Whether the existing mapping already points to `target`. Only rows of a JSON export have a
    /// full target, which includes the host whose address the mapping tracks. Other rows are
    /// compared by address.
    private boolean leadsTo(MappingEntry old, MappingTarget target, MappingRequest request) {
        return request.target().isPresent()
                ? old.hasTarget(request, target)
                : old.address().equals(target.addressHere(hosts));
    }

    /// Of a host's addresses, prefers the one that the node's mapping already has.
    private Optional<String> addressOf(String host, FullName node) {
        List<String> addresses = resolved.computeIfAbsent(host, ImportPlan::resolve);
        return Optional.ofNullable(existing.get(node))
                .map(MappingEntry::address)
                .filter(addresses::contains)
                .or(() -> addresses.stream().findFirst());
    }

    /// A mapping with conflicts counts as changed, because writing it again resolves them.
    private static boolean isUnchanged(MappingEntry old, Row row) {
        return row.detail() == Detail.ENDPOINT
                ? old.hasOnlyPort(row.request().port())
                : old.hasSettingsOf(row.request());
    }

    private static List<String> resolve(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}

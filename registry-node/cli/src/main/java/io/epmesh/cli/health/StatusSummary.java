package io.epmesh.cli.health;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.config.Syntax;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.api.report.Words;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.cli.partitions.RulesInForce;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.table.MeshTotals;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The lines with which `status` ends.
record StatusSummary(
        Status status,
        Readiness own,
        List<PeerEntry> peers,
        ReportedSettings settings,
        PeerNames names) {

    List<String> hosts(String meshName) {
        String self =
                peers.stream()
                        .filter(PeerEntry::self)
                        .flatMap(it -> it.hosts().stream())
                        .findFirst()
                        .orElse("?");
        String hosts = "%d of %d up".formatted(answering(), answering() + missing().size());
        List<String> lines = new ArrayList<>();
        Collections.addAll(
                lines,
                line("mesh", meshName),
                line("this peer", self + ", " + membership()),
                line(
                        "hosts",
                        missing().isEmpty()
                                ? hosts
                                : hosts + "; not answering: " + names.firstOf(missing())));
        if (Status.orphaned(peers.iterator()).size() > Words.MAX_LISTED) {
            lines.add(
                    line(
                            "",
                            "'epmesh peers' lists them. If they are gone for good: 'epmesh forget --orphaned'"));
        }
        return lines;
    }

    private String membership() {
        if (!own.joined()) {
            return "not joined";
        }
        if (answering() + missing().size() > 1) {
            return "joined";
        }
        boolean isClosed =
                settings.value(ConfigurationKey.KEY_FILE.key()).equals(Syntax.NONE)
                        && Addresses.parse(settings.value(ConfigurationKey.GOSSIP_ADDRESS.key()))
                                .filter(InetAddress::isLoopbackAddress)
                                .isPresent();
        return isClosed
                ? "alone: " + Configuration.WITHOUT_KEY
                : "alone until another peer joins it";
    }

    /// Asks the peer for the nodes, mappings and rules of the mesh.
    static List<String> contents(MeshClient client) throws MeshClientException {
        MeshTotals all = totals(client);
        List<String> lines = new ArrayList<>();
        lines.add(
                line(
                        "nodes",
                        all.registered()
                                + " registered"
                                + inConflict(all.nameConflicts(), "names")));
        lines.add(
                line("mappings", all.mappings() + inConflict(all.mappingConflicts(), "mappings")));
        client.extendDeadline();
        List<String> cuts = RulesInForce.summary(client);
        lines.add(line("cuts", cuts.getFirst()));
        cuts.stream().skip(1).forEach(rule -> lines.add(line("", rule)));
        return lines;
    }

    private static MeshTotals totals(MeshClient client) throws MeshClientException {
        try {
            return client.ask(NameCalls.TOTALS, Nothing.NOTHING);
        } catch (MeshClientException.Refused _) { // COMPAT(0.10.0): its peers can only list
            client.extendDeadline();
            List<NodeEntry> nodes = client.names(Scope.MESH, Optional.empty());
            List<MappingEntry> mappings = client.mappings();
            return new MeshTotals(
                    nodes.stream().filter(it -> it.peer().isPresent()).count(),
                    nodes.stream().filter(it -> it.conflicting() && it.winner()).count(),
                    mappings.size(),
                    mappings.stream().filter(it -> !it.conflicts().isEmpty()).count());
        }
    }

    private static String inConflict(long count, String command) {
        return count == 0
                ? ""
                : "; %s in conflict, see 'epmesh %s'"
                        .formatted(Words.count(count, "name"), command);
    }

    String dashboard() {
        String http = settings.value(ConfigurationKey.HTTP.key());
        return line(
                "dashboard",
                http.endsWith(":0")
                        ? "at a free port, which the peer's log names"
                        : HostPort.parseAddress(http).map(Addresses::httpUrl).orElse("off"));
    }

    List<String> problems() {
        return Stream.of(
                        status.joinProblems().stream().map(JoinProblem::sentence),
                        status.network().otherKeys().stream()
                                .map(it ->
                                        it
                                                + " has a different key: if it"
                                                + " belongs to this mesh, copy one"
                                                + " key file to all hosts"),
                        peers.stream()
                                .filter(it -> it.state() == PeerEntry.State.QUARANTINED)
                                .map(it ->
                                        "the peer %.8s announces too many names, and is ignored"
                                                .formatted(it.id())),
                        peers.stream()
                                .filter(it -> it.state() == PeerEntry.State.UP)
                                .flatMap(it ->
                                        SoftwareVersion.tooOld(it.name(), it.version()).stream())
                                .map(it -> it + ": " + SoftwareVersion.UPGRADE_ADVICE),
                        KeyDifferences.of(peers).stream(),
                        own.unwritten().stream().map(UnwrittenFile::sentence),
                        own.setAside().stream()
                                .map(it -> Words.setAside(it) + ": " + Words.setAsideAdvice(it)),
                        own.configurationProblems().stream().map(ConfigurationProblem::sentence))
                .flatMap(it -> it)
                .map(StatusSummary::problem)
                .toList();
    }

    static String problem(String text) {
        return line("PROBLEM", text);
    }

    /// The last line, which says whether the mesh has converged. Scripts depend on its first word.
    String convergenceLine() {
        if (!own.joined()) {
            return "not joined: no other peer has answered yet";
        }
        String state = status.converged() ? "converged" : "not converged";
        String time =
                status.divergence()
                        .differing()
                        .filter(_ -> !status.converged())
                        .map(it -> " for " + Words.time(it))
                        .orElse("");
        String verb = status.groups().size() > 1 ? "disagree" : "agree";
        return missing().isEmpty()
                ? "%s%s (peers %s)".formatted(state, time, verb)
                : "%s%s (the peers that answer %s; %s may have other data)"
                        .formatted(state, time, verb, names.firstOf(missing()));
    }

    private int answering() {
        return status.groups().stream().mapToInt(it -> it.peers().size()).sum();
    }

    /// The peers that do not answer, without duplicates: a peer that died during the status query
    /// is listed as both silent and orphaned.
    private List<PeerRef> missing() {
        return Stream.concat(status.silent().stream(), Status.orphaned(peers.iterator()).stream())
                .distinct()
                .toList();
    }

    private static String line(String label, String text) {
        return "%-10s %s".formatted(label, text);
    }
}

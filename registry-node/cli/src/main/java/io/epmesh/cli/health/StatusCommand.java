package io.epmesh.cli.health;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.config.Setting;
import io.epmesh.api.json.StatusJson;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.NameCalls;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.PeerEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The command `status`. Its tables come first, so that the summary stays on the screen.
public record StatusCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage("Shows the state of the mesh, and whether all peers agree.")
                .note(
                        "The exit code is 1 if the peers that are up do not all have the same data. A host that is down does not change it.")
                .example("epmesh status");
    }

    @Override
    public int run() {
        return peer.sessions().query(this::show);
    }

    private int show(MeshClient client) throws MeshClientException {
        Status queried = client.status();
        Readiness own = client.readiness(Optional.empty());
        List<PeerEntry> peers = client.peers();
        Status status = queried.withUnasked(peers);
        List<PeerRef> orphaned = Status.orphaned(peers.iterator());
        String mesh = client.welcome().mesh();
        switch (peer.format) {
            case TABLE -> {
                PeerNames names = new PeerNames(status, orphaned);
                new PeerTables(status, names).print(peer.terminal().out());
                Optional<List<Setting>> settings = settings(client);
                var reported = new ReportedSettings(settings.orElse(List.of()));
                print(
                        new StatusSummary(status, own, peers, reported, names),
                        mesh,
                        settings.isPresent());
            }
            case JSON ->
                    peer.output().json(out -> StatusJson.write(out, mesh, status, own, orphaned));
        }
        return status.converged() ? ExitCode.OK : ExitCode.NO;
    }

    /// Empty if the peer refuses them, as it does for a client on another host.
    private static Optional<List<Setting>> settings(MeshClient client) throws MeshClientException {
        try {
            return Optional.of(client.settings());
        } catch (MeshClientException.Refused fromAnotherHost) {
            return Optional.empty();
        }
    }

    /// Prints the summary. Nodes, mappings and cuts are fetched in a separate session, so that the
    /// convergence line stays last even if that session fails or warns about missing hosts.
    private void print(StatusSummary summary, String meshName, boolean knowsSettings) {
        Terminal terminal = peer.terminal();
        summary.hosts(meshName).forEach(terminal::printLine);
        String cluster = "";
        try (MeshClient client = peer.finder().openToRead()) {
            StatusSummary.contents(client).forEach(terminal::printLine);
            cluster = cluster(client);
        } catch (ConfigurationException | MeshClientException e) {
            terminal.printLine(
                    StatusSummary.problem(
                            "cannot list nodes, mappings and cuts: " + e.getMessage()));
        }
        if (knowsSettings) {
            terminal.printLine(summary.dashboard());
        }
        summary.problems().forEach(terminal::printLine);
        // The check dials the nodes of the peer's host, which a forwarded port does not lead to.
        if (summary.settings().nodeTls() && !peer.isForwarded()) {
            clearText().map(StatusSummary::problem).forEach(terminal::printLine);
        }
        terminal.printLine("");
        terminal.printLine(
                summary.convergenceLine() + (cluster.isEmpty() ? "" : "; nodes: " + cluster));
    }

    private static String cluster(MeshClient client) throws MeshClientException {
        try {
            return ClusterCommand.summary(client.list(NameCalls.CLUSTER, "*"));
        } catch (MeshClientException.Refused _) {
            return ""; // COMPAT(0.10.0): its peers do not know the request
        }
    }

    private Stream<String> clearText() {
        try (MeshClient client = peer.finder().openToRead()) {
            return peer.doctor().clearText(client).stream()
                    .map(it -> it.text() + "; " + it.advice());
        } catch (ConfigurationException | MeshClientException e) {
            return Stream.of("cannot check that the nodes use TLS: " + e.getMessage());
        }
    }
}

package io.epmesh.cli.mappings;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.SentMapping;
import io.epmesh.base.network.HostPort;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.nodes.NodeRows;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Polling;
import io.epmesh.cli.terminal.Table;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The command `add-node`.
public final class AddNodeCommand implements Command {
    /// How long to wait for the hosts file. This exceeds the time that a resolver takes if its
    /// first name server is down.
    private static final Duration HOSTS_FILE_TIMEOUT = Duration.ofSeconds(30);

    private final PeerOptions peer;
    private String node = "";
    private String endpoint = "";
    private boolean override;
    private boolean member;
    private boolean hidesRegistration;

    public AddNodeCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Adds or replaces a mapping on all peers.")
                .flag(
                        List.of("--override"),
                        "other hosts use the mapping even while the node is registered",
                        () -> override = true)
                .flag(
                        List.of("--member"),
                        "the node has the client but no peer, so its address may read the mesh",
                        () -> member = true)
                .operand("NODE", "full name, such as b@host", text -> node = text)
                .operand(
                        "[HOST:]PORT",
                        "where the node listens; IPv6 addresses in brackets",
                        text -> endpoint = text)
                .note(
                        "A mapping tells all peers where a node without epmd listens. Nodes reach it after 'epmesh env --client', or without the client after 'epmesh env --forward': see 'epmesh help env'.")
                .example("epmesh add-node db@h2 10.0.0.2:9001");
    }

    /// Waits until the hosts file has the node's host, so that the next node to start finds it.
    private String awaitHostsFile(MeshClient client, String host) {
        Polling polling = new Polling(peer.timing().limit(HOSTS_FILE_TIMEOUT), peer.timing());
        try {
            do {
                client.extendDeadline();
                Readiness readiness = client.readiness(Optional.of(host));
                if (!readiness.hostsPending()) {
                    return "";
                }
                Optional<UnwrittenFile> unwritten = readiness.unwrittenHosts();
                if (unwritten.isPresent()) {
                    return "\nnote: " + Table.printable(unwritten.get().sentence());
                }
            } while (polling.pause());
        } catch (MeshClientException e) {
            // the mapping is added anyway
        }
        return "\nnote: the hosts file will get %s when the system's resolver has answered"
                .formatted(host);
    }

    /// Notes on what is left to do; empty if the mapping works as it is.
    private String notes(MeshClient client, FullName name) {
        try {
            Optional<NodeEntry> found = client.lookup(name.toString());
            if (found.isPresent() && found.get().source() == NodeEntry.Source.MAPPING) {
                return reach(client).advice(found.get(), hidesRegistration || member).stream()
                                .map(line -> "\n" + line)
                                .collect(Collectors.joining())
                        + refusalNote(found.get());
            }
            return found.filter(entry -> entry.conflicting() && !override)
                    .map(AddNodeCommand::registered)
                    .orElse("");
        } catch (MeshClientException e) {
            return "\nnote: cannot tell which nodes can use it: "
                    + Table.printable(String.valueOf(e.getMessage()))
                    + "\n"
                    + MappingReach.USE_CLIENT
                    + (member ? "" : "\n" + MappingReach.hiddenNote(name));
        }
    }

    /// A note if the mapped port refuses connections. C nodes are not probed, because they may exit
    /// when a connection sends no data.
    private static String refusalNote(NodeEntry mapping) {
        return mapping.mayProbe() && MappingProbes.refuses(mapping.address(), mapping.port())
                ? "\nnote: %s refuses connections. Start the node, or check the port"
                        .formatted(NodeRows.endpoint(mapping.address(), mapping.port()))
                : "";
    }

    /// Looks for the node's registration first, because the override then hides it.
    private WriteOutcome addOverride(MeshClient client, MappingRequest request) {
        String name = request.node().toString();
        try {
            hidesRegistration = client.lookup(name).flatMap(NodeEntry::peer).isPresent();
        } catch (MeshClientException e) {
            hidesRegistration = false; // not known, so the note is printed
        }
        return client.write(MappingCalls.OVERRIDE, SentMapping.of(request));
    }

    private MappingReach reach(MeshClient client) throws MeshClientException {

        Duration timeout = peer.timing().limit(MappingProbes.TIMEOUT);
        return new MappingReach(client.settings(), client.peers(), new MappingProbes(timeout));
    }

    /// Whether the mesh has several peers that all gossip on loopback, as in the demo. They share
    /// one machine, so a loopback mapping needs no tunnel.
    private static boolean isOneMachine(MeshClient client) {
        try {
            List<PeerEntry> peers = client.peers();
            return peers.size() > 1
                    && peers.stream()
                            .map(it -> HostPort.parseAddress(it.gossipAddress()))
                            .allMatch(it ->
                                    it.isPresent() && it.get().getAddress().isLoopbackAddress());
        } catch (MeshClientException e) {
            return false; // not known, so the note is printed
        }
    }

    private static String loopbackNote(MeshClient client, MappingRequest request) {
        return request.sharesLoopback() && !isOneMachine(client)
                ? ("\nnote: %s is a loopback address, so each host that uses the mapping"
                                + " needs its own tunnel there")
                        .formatted(request.hostName())
                : "";
    }

    private static String registered(NodeEntry entry) {
        return "; the node is registered, so lookups return "
                + NodeRows.endpoint(entry.address(), entry.port())
                + " until it unregisters\nnote: with --override, other hosts use the mapping";
    }

    @Override
    public int run() {
        FullName name = Arguments.node(node);
        EndpointArgument address = Arguments.endpoint(endpoint);
        int port = address.port().orElseThrow();
        MappingRequest request =
                Arguments.checked(() ->
                        new MappingRequest(
                                name,
                                new MappingValue(address.host(), port, override, member),
                                Optional.empty()));
        return peer.sessions()
                .write(
                        (client, _) ->
                                peer.output()
                                        .done(
                                                "added %s at %s".formatted(name, endpoint)
                                                        + notes(client, name)
                                                        + loopbackNote(client, request)
                                                        + awaitHostsFile(client, name.host())),
                        client ->
                                override
                                        ? addOverride(client, request)
                                        : client.write(MappingCalls.ADD, SentMapping.of(request)));
    }
}

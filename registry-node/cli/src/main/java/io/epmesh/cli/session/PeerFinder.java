package io.epmesh.cli.session;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Sources;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.SystemResolver;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.names.NodeEntry;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Chooses the peer that a command asks, and opens a session with it.
///
/// A command that reads finds its peer as the Erlang client does: at `EPMESH_VIA`, on this host, or
/// among those of `EPMESH_PEER`. Changes ignore `EPMESH_VIA`. A forwarded port looks like loopback,
/// but leads to another host, whose peer takes no changes from here.
public final class PeerFinder {
    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(2);

    /// How long a listed peer gets to look up a node, after another has answered.
    static final Duration OTHER_PEER_TIMEOUT = Duration.ofSeconds(1);

    private final PeerOptions options;
    private boolean hasWarnedOfForwardedPort;

    PeerFinder(PeerOptions options) {
        this.options = options;
    }

    /// Opens a session that only reads. It does not need the token, so none is read.
    public MeshClient openToRead() throws ConfigurationException, MeshClientException {
        if (!options.isForwarded()) {
            return openFirst(peers(options.sources()).ownFirst(), options.timing().session());
        }
        EndpointArgument port = EndpointArgument.ofForwardedPort(options.via(), options.sources());
        try {
            return open(port, options.timing().session());
        } catch (MeshClientException.Unreachable | MeshClientException.NotEpmesh e) {
            throw new MeshClientException.Unreachable(
                    "no peer answers at EPMESH_VIA=%s. Forward that port to a running peer's EPMD"
                                    .formatted(options.via())
                            + " port, for example with ssh -L, or unset the variable");
        }
    }

    MeshClient openAbout(String node) throws ConfigurationException, MeshClientException {
        if (options.isForwarded()) {
            return openToRead();
        }
        PeerList peers = peers(options.sources());
        return openBest(node, peers.ownOrAll(), peers.ownFirst());
    }

    /// Opens a read-only session with the peer that a node with this environment would ask about
    /// `node`. If this host has a peer, no other is tried.
    public MeshClient openAsNode(String node) throws ConfigurationException, MeshClientException {
        if (options.isForwarded()) {
            return openToRead();
        }
        List<EndpointArgument> peers = peersRunningOrNot().ownOrAll();
        return openBest(node, peers, peers);
    }

    /// @param choices the peers of which the best informed is taken, if there are several
    /// @param inTurn the peers of which the first that answers is taken otherwise
    private MeshClient openBest(
            String node, List<EndpointArgument> choices, List<EndpointArgument> inTurn)
            throws MeshClientException {
        return node.contains("@") && choices.size() > 1
                ? open(bestInformed(choices, node), options.timing().session())
                : openFirst(inTurn, options.timing().session());
    }

    /// The first of the peers that know most about a node. Fails if none answers.
    private EndpointArgument bestInformed(List<EndpointArgument> peers, String node)
            throws MeshClientException {
        Map<Knowledge, EndpointArgument> answers = new EnumMap<>(Knowledge.class);
        for (int i = 0; i < peers.size() && !answers.containsKey(Knowledge.UP); i++) {
            Duration timeout =
                    answers.isEmpty()
                            ? options.timing().session()
                            : options.timing().limit(OTHER_PEER_TIMEOUT);
            try (MeshClient client = open(peers.get(i), timeout)) {
                answers.putIfAbsent(Knowledge.of(client.lookup(node)), peers.get(i));
            } catch (MeshClientException e) {
                if (answers.isEmpty() && i == peers.size() - 1) {
                    throw e;
                }
                options.terminal().error("warning: skipping a listed peer: " + e.getMessage());
            }
        }
        return answers.values().iterator().next();
    }

    /// Opens a read-only session with the peer at which this host's nodes register, so never at a
    /// forwarded port. If this host has a peer, no other is tried, because a node would not use it.
    ///
    /// @param timeout for the whole session
    public MeshClient openOwn(Duration timeout) throws ConfigurationException, MeshClientException {
        return openFirst(peersRunningOrNot().ownOrAll(), timeout);
    }

    /// Opens a session that may write, if this user has the token.
    public MeshClient openToWrite() throws ConfigurationException, MeshClientException {
        Sources sources = options.sources();
        Optional<Operator> token = TokenFile.read(sources);
        MeshClient client = openForChange(sources);
        try {
            client.authorize(token);
            return client;
        } catch (MeshClientException e) {
            client.close();
            throw e;
        }
    }

    MeshClient openForChange(Sources sources) throws ConfigurationException, MeshClientException {
        String listed = options.terminal().environment().get("EPMESH_PEER");
        if (options.isForwarded() && !options.via().equals(listed) && !hasWarnedOfForwardedPort) {
            hasWarnedOfForwardedPort = true;
            options.terminal()
                    .error(
                            "warning: changes do not use EPMESH_VIA, so this command asks "
                                    + (listed == null ? "this host's peer" : "EPMESH_PEER"));
        }
        return openFirst(peers(sources).ownFirst(), options.timing().session());
    }

    private PeerList peers(Sources sources) throws ConfigurationException {
        int epmdPort = EndpointArgument.epmdPort(sources);
        return PeerList.ofRunning(
                EndpointArgument.ofPeers(sources, options.terminal().environment()),
                epmdPort,
                resolver(),
                port ->
                        options.local()
                                .welcomeAt(port)
                                .filter(it -> port != epmdPort || !it.has(Welcome.STANDALONE))
                                .isPresent());
    }

    /// The peers of `EPMESH_PEER`, if none of them is on this host. Otherwise the list is empty.
    public List<EndpointArgument> listedElsewhere() throws ConfigurationException {
        List<EndpointArgument> all =
                EndpointArgument.ofPeers(options.sources(), options.terminal().environment());
        return all.stream().anyMatch(it -> PeerList.isOwn(it, resolver())) ? List.of() : all;
    }

    /// Opens a read-only session with one listed peer.
    public MeshClient openListed(EndpointArgument listed) throws MeshClientException {
        return open(listed, options.timing().session());
    }

    private PeerList peersRunningOrNot() throws ConfigurationException {
        return peers(options.sources()).orStopped(resolver());
    }

    private Function<String, Optional<String>> resolver() {
        return SystemResolver.within(
                options.timing().limit(RESOLVE_TIMEOUT), SystemResolver::resolve);
    }

    /// Opens a session with the first peer that grants one, or reports why the last has not.
    private MeshClient openFirst(List<EndpointArgument> peers, Duration timeout)
            throws MeshClientException {
        for (EndpointArgument peer : peers.subList(0, peers.size() - 1)) {
            try {
                return open(peer, timeout);
            } catch (MeshClientException e) {
                options.terminal().error("warning: trying the next peer: " + e.getMessage());
            }
        }
        return open(peers.getLast(), timeout);
    }

    private static MeshClient open(EndpointArgument address, Duration timeout)
            throws MeshClientException {
        return MeshClient.connect(PeerList.host(address), address.port().orElseThrow(), timeout);
    }

    /// What a peer knows about a node, best first.
    private enum Knowledge {
        UP,
        ORPHANED,
        NONE;

        static Knowledge of(Optional<NodeEntry> entry) {
            return entry.map(it -> it.state() == NodeEntry.State.UP ? UP : ORPHANED).orElse(NONE);
        }
    }
}

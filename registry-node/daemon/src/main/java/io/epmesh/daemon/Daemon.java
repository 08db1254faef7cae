package io.epmesh.daemon;

import io.epmesh.addon.dns.PeerDns;
import io.epmesh.addon.http.HttpPorts;
import io.epmesh.addon.tls.NodeTls;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.PortBase;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SocketOverride;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.Core;
import io.epmesh.core.Lifetime;
import io.epmesh.core.LookupParts;
import io.epmesh.core.RegistryParts;
import io.epmesh.core.RelayHooks;
import io.epmesh.core.mesh.DataDirectory;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.mesh.SetAsideData;
import io.epmesh.core.network.PeerNetwork;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs one peer from start to end: the [Core] and the four add-ons. It answers EPMD first, and
/// joins the mesh afterwards.
public final class Daemon implements Core.Hooks {
    private static final Logger LOG = System.getLogger(Daemon.class.getName());

    private static final boolean HAS_RELAY =
            Daemon.class.getResource("/io/epmesh/addon/relay/RelayAddon.class") != null;

    private final Configuration configuration;
    private final Optional<MeshKey> key;
    private final SavedChoices choices;
    private final Lifetime lifetime;
    private final Core core;
    private final NodeTls tls = new NodeTls();
    private final RelayHooks relay;
    private final PeerDns dns;
    private final Deque<AutoCloseable> servers = new ArrayDeque<>();
    private volatile boolean isSignalled;

    /// The fingerprints of the keys of the mesh in which this peer has started.
    private volatile List<String> keys;

    /// The addresses at which a peer actually answers; `http` is empty if it is off.
    record Ports(int epmd, Optional<InetSocketAddress> http) {}

    /// Runs a peer until it is stopped.
    ///
    /// @return the exit code: 0 after a normal stop, 1 if it could not start, 70 after a bug
    public static int run(Configuration configuration) throws InterruptedException {
        return run(configuration, Deadlines.ofThisProcess(), _ -> {});
    }

    /// @param up called once, when the peer answers
    static int run(Configuration configuration, Deadlines deadlines, Consumer<Ports> up)
            throws InterruptedException {
        try {
            return new Daemon(configuration, deadlines).run(up);
        } catch (DataDirectory.InUseException | IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
            return 1;
        }
    }

    /// Builds each part once, after the parts that it uses. No port is opened yet.
    private Daemon(Configuration configuration, Deadlines deadlines)
            throws DataDirectory.InUseException, IOException, InterruptedException {
        this.configuration = configuration;
        Preconditions checked = Preconditions.check(configuration, deadlines);
        key = checked.key();
        keys = key.map(MeshKey::fingerprints).orElse(List.of());
        SetAsideData.afterLeave(configuration.dataDir(), keys);
        choices = new SavedChoices(configuration.dataDir());
        lifetime = new Lifetime(configuration.epmd().stopsOnKill(), deadlines);
        Consumer<Throwable> onBug = lifetime::stopForBug;
        RegistryParts registry = RegistryParts.of(configuration, tls::client, onBug, deadlines);
        key.ifPresent(registry.network()::describeKey);
        registry.network().onNewKey(this::followKey);
        LookupParts lookups = LookupParts.of(registry);
        Replication replication = registry.replication();
        relay = HAS_RELAY ? AddOns.relay(registry, lookups, key) : new RelayHooks() {};
        dns = new PeerDns(configuration, replication, lookups.aliases(), onBug);
        replication.onPublished((_, _) -> dns.changed());
        lookups.resolver().resolvedHosts().readFrom(dns::resolved, dns::resolveAgain);
        Operator operator =
                checked.operator().orElseGet(() -> ownOperator(configuration.dataDir()));
        core = new Core(registry, lookups, operator, this, relay, lifetime);
        AccessReview review = new AccessReview(lookups.peers(), core.sessions, relay);
        replication.onPublished((_, _) -> review.published(replication.table()));
    }

    private static Operator ownOperator(Path dataDir) {
        Operator operator = Operator.create(dataDir.resolve("operator"));
        operator.save().ifPresent(problem -> LOG.log(Level.WARNING, "{0}", problem));
        return operator;
    }

    private int run(Consumer<Ports> up) throws InterruptedException, IOException {
        PortBase.saveMove(configuration);
        tls.start(core.registry.network(), key, lifetime::stopForBug);
        EpmdServer epmd;
        HttpPorts http;
        try {
            relay.start();
            Optional<EpmdServer> listening = core.listen();
            if (listening.isEmpty()) {
                return failed();
            }
            epmd = listening.get();
            servers.push(epmd);
            relay.attach(epmd);
            dns.start(epmd.port());
            http =
                    HAS_RELAY
                            ? AddOns.http(core, epmd, dns, relay)
                            : new HttpPorts(Optional.empty(), Optional.empty());
            servers.push(http);
        } catch (IOException cannotListen) {
            LOG.log(Level.ERROR, cannotListen.getMessage());
            return failed();
        }
        lifetime.onSignal(this::signalled);
        epmd.ready();
        core.join();
        if (EpmdServer.inheritsSockets()) {
            SocketOverride.of(configuration, epmd.addresses())
                    .forEach(it -> LOG.log(Level.WARNING, it.sentence()));
        }
        Ports ports = new Ports(epmd.port(), http.address());
        logStart(ports);
        up.accept(ports);
        return lifetime.await(this::close);
    }

    private void logStart(Ports ports) {
        ports.http()
                .ifPresent(
                        it -> LOG.log(Level.INFO, "the dashboard is at " + Addresses.httpUrl(it)));
        Configuration.Gossip gossip = configuration.gossip();
        if (gossip.key().isEmpty() && !gossip.insecure()) {
            LOG.log(Level.INFO, Configuration.WITHOUT_KEY);
        }
        LOG.log(
                Level.INFO,
                "epmesh {0} is up: epmd port {1}, gossip {2}, http {3}, relay {4}, peer {5}",
                SoftwareVersion.text(),
                Integer.toString(ports.epmd()),
                PeerNetwork.gossipSummary(configuration),
                ports.http().map(Addresses::text).orElse("off"),
                relay.address().map(Addresses::text).orElse("off"),
                core.registry.replication().identity().peer());
    }

    @Override
    public Core.NodeFiles files(Optional<String> host) {
        boolean isPending = dns.isPending(host); // first, so that a recovered file is not listed
        List<UnwrittenFile> unwritten = new ArrayList<>(dns.unwritten());
        tls.unwritten().ifPresent(unwritten::add);
        return new Core.NodeFiles(isPending, dns.omittedHosts(), unwritten);
    }

    @Override
    public List<Setting> correct(List<Setting> settings) {
        return dns.withBoundAddress(settings);
    }

    /// A key that replaces all earlier ones at once may already be that of the host's next mesh.
    private void followKey(MeshKey next) {
        if (!Collections.disjoint(keys, next.fingerprints())) {
            keys = next.fingerprints();
        }
    }

    @Override
    public void left() {
        if (!isSignalled) { // leave-on-stop does not mean that the host moves to another mesh
            SetAsideData.left(configuration.dataDir(), keys);
        }
        relay.disconnect();
    }

    private void signalled() {
        isSignalled = true;
        relay.drain(core.sessions.stoppingNodes());
        if (configuration.leavesOnStop()) {
            // Otherwise each remote peer would close its share of the cables separately.
            relay.disconnect();
            lifetime.leave(core.mesh);
        } else {
            lifetime.stop();
        }
    }

    private int failed() {
        choices.restore(core.hasEndedEpmd());
        close();
        return 1;
    }

    /// Closes all components, starting with the relay. Closing the EPMD server first would end only
    /// the relayed connections that came in through its port. Nodes would report that loss over
    /// their remaining connections, and OTP's `global` would then disconnect more nodes.
    private void close() {
        relay.disconnect();
        for (AutoCloseable server : servers) {
            try {
                server.close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "error while shutting down: {0}", e.toString());
            }
        }
        core.stopServing();
        dns.close();
        core.stopProbing();
        tls.close();
        core.close();
        relay.close(); // gossip calls the rules until it has stopped
    }
}

package io.epmesh.core.network;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.stack.Networks;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.PeerDescription;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Creates this peer's gossip network, again whenever the peer takes a new identity, and tracks
/// changes of this host's address. Thread-safe.
public final class PeerNetwork {
    private static final Logger LOG = System.getLogger(PeerNetwork.class.getName());

    private final AddressUpdates addresses = new AddressUpdates();
    private final Configuration configuration;
    private final LocalNodes nodes;
    private final DefaultGossipAddress byDefault;
    private final SelectedAddresses forGossip;
    private final SelectedAddresses forNodes;
    private final OtherNetworks otherNetworks;
    private final List<Consumer<InetAddress>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<MeshKey>> keyListeners = new CopyOnWriteArrayList<>();

    /// The configuration, with defaults that follow this host's names and addresses.
    private final AtomicReference<Configuration> effective;

    /// The network of the current identity; empty before the first.
    private volatile Optional<MeshNetwork> network = Optional.empty();

    private volatile List<String> publishedOthers = List.of();

    public PeerNetwork(Configuration configuration, LocalNodes nodes) {
        this.configuration = configuration;
        this.effective = new AtomicReference<>(configuration);
        this.nodes = nodes;
        this.byDefault = new DefaultGossipAddress(configuration.gossip().address());
        this.forGossip = new SelectedAddresses(configuration, ConfigurationKey.GOSSIP_ADDRESS);
        this.forNodes = new SelectedAddresses(configuration, ConfigurationKey.ADVERTISE);
        this.otherNetworks = new OtherNetworks(configuration.dataDir());
    }

    /// Calls `listener` with this host's address whenever the gossip port is bound.
    public void onBound(Consumer<InetAddress> listener) {
        listeners.add(listener);
    }

    /// Calls `listener` whenever the key file has changed.
    public void onNewKey(Consumer<MeshKey> listener) {
        keyListeners.add(listener);
    }

    /// Publishes which keys this peer presents and trusts.
    public void describeKey(MeshKey key) {
        nodes.describe(it -> it.toBuilder().keys(key.fingerprints()).build());
    }

    public Optional<MeshNetwork> current() {
        return network;
    }

    public NetworkReport report() {
        List<JoinProblem> missing =
                Stream.of(forGossip, forNodes).flatMap(it -> it.problem().stream()).toList();
        return missing.isEmpty()
                ? network.map(MeshNetwork::report).orElse(NetworkReport.EMPTY)
                : NetworkReport.of(missing);
    }

    /// {@return the files with the addresses of this host and other peers that cannot be written}
    public List<UnwrittenFile> unwritten() {
        Optional<UnwrittenFile> peers =
                network.flatMap(it -> it.search().rememberFailure())
                        .map(it -> UnwrittenFile.Kind.PEERS.failed(peersFile(), it));
        return Stream.concat(peers.stream(), otherNetworks.unwritten().stream()).toList();
    }

    private Path peersFile() {
        return configuration.dataDir().resolve("peers");
    }

    public List<Setting> settings() {
        return effective().settings();
    }

    public Configuration effective() {
        return effective.get();
    }

    /// Publishes new names of this host.
    public void renamed(List<String> names) {
        effective.updateAndGet(it -> it.renamed(names));
        describeHost(UnaryOperator.identity());
    }

    /// Publishes this host's names and addresses in one change. If the other addresses came later
    /// than the advertised one, a caller could meanwhile dial the wrong network.
    private synchronized void describeHost(UnaryOperator<PeerDescription.Builder> more) {
        Configuration now = effective();
        List<String> others = otherAddresses();
        nodes.describe(it ->
                more.apply(it.toBuilder())
                        .hosts(now.host().names())
                        .advertise(advertised(now))
                        .addresses(addresses(now))
                        .otherAddresses(others)
                        .build());
        publishedOthers = others;
    }

    /// Empty if the user has chosen the network in which nodes are reached.
    private List<String> otherAddresses() {
        return followsGossip()
                ? otherNetworks.update(OwnAddresses.nonLoopback(), effective().host().advertise())
                : List.of();
    }

    private boolean followsGossip() {
        return configuration.gossip().follows()
                && configuration.isDefault(ConfigurationKey.ADVERTISE);
    }

    /// Creates the gossip network for one identity (peer id and incarnation).
    public Network create(Identity identity) {
        Consumer<MeshKey> onNewKey =
                key -> {
                    describeKey(key);
                    keyListeners.forEach(it -> it.accept(key));
                };
        Configuration.Gossip gossip = configuration.gossip();
        NetworkSettings settings =
                new NetworkSettings(
                        gossip.meshName(),
                        identity.peer(),
                        identity.incarnation(),
                        this::place,
                        new NetworkSettings.Join(gossip.join(), Optional.of(peersFile())),
                        gossip.key());
        MeshNetwork created =
                Networks.create(gossip.stack(), settings, this::gossipBound, onNewKey);
        network = Optional.of(created);
        return created;
    }

    private NetworkSettings.Place place() {
        Configuration.Gossip gossip = configuration.gossip();
        forGossip.follow(network.orElseThrow());
        forNodes.follow(network.orElseThrow());
        forNodes.current().ifPresent(this::advertise);
        InetAddress chosen = chooseAddress();
        if (followsGossip()) {
            advertise(byDefault.forNodes(effective().gossip().address()));
            if (!otherAddresses().equals(publishedOthers)) {
                describeHost(UnaryOperator.identity());
            }
        }
        return new NetworkSettings.Place(chosen, gossip.port(), gossip.advertised());
    }

    /// Chooses the gossip address. Until a configured interface or network has an address, the peer
    /// stays on loopback, so that no other host learns a wrong address.
    private InetAddress chooseAddress() {
        if (forGossip.awaitsFirstMatch() || forNodes.awaitsFirstMatch()) {
            return OwnAddresses.loopback();
        }
        return configuration.gossip().follows()
                ? byDefault.follow(effective(), network.orElseThrow())
                : forGossip.current().map(List::getFirst).orElse(configuration.gossip().address());
    }

    private void advertise(List<InetAddress> addresses) {
        if (!addresses.equals(effective().host().advertise())) {
            List<InetAddress> own = OwnAddresses.nonLoopback();
            effective.updateAndGet(
                    it -> it.movedTo(it.gossip().address(), own).advertising(addresses));
            describeHost(UnaryOperator.identity());
            LOG.log(
                    Level.INFO,
                    "advertise: other hosts now reach the nodes at {0}",
                    String.join(", ", advertised(effective())));
        }
    }

    /// Publishes the bound address. The port may have been chosen by the system, the address may
    /// have changed since the start, and a stack file may have chosen both.
    private void gossipBound(InetSocketAddress bound, InetSocketAddress listens) {
        InetAddress address = bound.getAddress();
        if (configuration.gossip().stack().isEmpty() // a custom stack logs its address itself
                && !address.isLoopbackAddress()
                && !address.equals(effective().gossip().address())) {
            LOG.log(
                    Level.INFO,
                    "other hosts reach this one at {0}, not at {1}",
                    Addresses.text(address),
                    Addresses.text(effective().gossip().address()));
        }
        effective.updateAndGet(
                it -> it.movedTo(address, OwnAddresses.nonLoopback()).boundTo(bound.getPort()));
        describeHost(it -> it.gossipAddress(Addresses.text(listens)));
        listeners.forEach(listener -> listener.accept(address));
    }

    /// This peer's description before its ports are bound.
    public static PeerDescription description(Configuration configuration) {
        return new PeerDescription(
                        configuration.epmd().port(),
                        SoftwareVersion.text(),
                        gossipAddress(configuration),
                        configuration.host().names(),
                        advertised(configuration))
                .toBuilder()
                        .asksNodes(configuration.epmd().asksNodes())
                        .addresses(addresses(configuration))
                        .build();
    }

    /// This host's non-loopback addresses, for the peer's description. Empty if `host-name` has its
    /// default value, which already includes them.
    private static List<String> addresses(Configuration configuration) {
        return configuration.isDefault(ConfigurationKey.HOST_NAME)
                ? List.of()
                : OwnAddresses.nonLoopback().stream()
                        .map(it -> Addresses.compress(Addresses.unscoped(it)))
                        .toList();
    }

    private static List<String> advertised(Configuration configuration) {
        return configuration.host().advertise().stream().map(InetAddress::getHostAddress).toList();
    }

    /// Where gossip runs, for the log. A stack file's address is not known before it is bound.
    public static String gossipSummary(Configuration configuration) {
        return configuration
                .gossip()
                .stack()
                .filter(it -> it.isFile())
                .map(it -> "over " + it.name())
                .orElseGet(() -> gossipAddress(configuration));
    }

    private static String gossipAddress(Configuration configuration) {
        Configuration.Gossip gossip = configuration.gossip();
        var place = new NetworkSettings.Place(gossip.address(), gossip.port(), gossip.advertised());
        return Addresses.text(
                place.listens(new InetSocketAddress(gossip.address(), gossip.port())));
    }

    /// Passes the changed gossip addresses of other peers to the network, and those of peers that
    /// have left. A peer talks to few others, but must be able to reach any.
    public void published(Snapshot snapshot, Changes changes) {
        network.ifPresent(it -> addresses.update(snapshot, changes, it.search().book()));
    }
}

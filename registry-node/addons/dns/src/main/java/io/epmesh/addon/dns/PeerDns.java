package io.epmesh.addon.dns;

import io.epmesh.addon.dns.hosts.MappedHosts;
import io.epmesh.addon.dns.hosts.ResolverFiles;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostAliases;
import io.epmesh.api.config.Setting;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.lookup.MeshView;
import io.epmesh.names.ResolvedHost;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs the peer's name server, and maintains the resolver files that nodes read. Thread-safe.
public final class PeerDns implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PeerDns.class.getName());

    private final Configuration configuration;
    private final MeshView mesh;
    private final HostAliases aliases;
    private final Consumer<Throwable> onBug;

    /// Empty until [#start]. The EPMD port opens earlier, so sessions may call before that.
    private volatile Optional<Running> running = Optional.empty();

    private record Running(ResolverFiles files, Optional<DnsServer> server) {}

    public PeerDns(
            Configuration configuration,
            MeshView mesh,
            HostAliases aliases,
            Consumer<Throwable> onBug) {
        this.configuration = configuration;
        this.mesh = mesh;
        this.aliases = aliases;
        this.onBug = onBug;
    }

    /// Opens the DNS port, if it is configured and free, and starts to write the files.
    ///
    /// @param epmdPort the EPMD port, which is the same on all hosts
    /// @throws IOException with a sentence for the operator, if an explicitly set port is in use
    public void start(int epmdPort) throws IOException {
        start(epmdPort, ResolverFiles.REFRESH);
    }

    /// @param refresh how often the files are checked
    void start(int epmdPort, Duration refresh) throws IOException {
        MappedHosts mapped = new MappedHosts(aliases, epmdPort);
        ResolverFiles files =
                new ResolverFiles(
                        configuration.dataDir(),
                        configuration.isDefault(ConfigurationKey.HOST_NAME)
                                ? List.of()
                                : configuration.host().names(),
                        mesh,
                        mapped,
                        onBug,
                        refresh);
        Optional<DnsServer> server =
                listen(() ->
                        new Responder(
                                mesh,
                                files::selection,
                                new Forwarder(this::systemServers, DnsClient.TIMEOUT_MILLIS),
                                Deadlines.DEFAULT));
        if (listsHosts()) {
            files.start(server.map(DnsServer::address));
        } else {
            files.startEmpty();
        }
        running = Optional.of(new Running(files, server));
    }

    /// Whether the peer lists the mesh's hosts in the hosts file for its nodes. The file works
    /// without the name server, so it is maintained even if the DNS port could not be bound.
    private boolean listsHosts() {
        return configuration.dns().isPresent();
    }

    private Optional<DnsServer> listen(Supplier<Responder> responder) throws IOException {
        if (configuration.dns().isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress address = configuration.dns().get();
        try {
            return Optional.of(new DnsServer(address, responder));
        } catch (IOException e) {
            String sentence =
                    "dns: cannot listen on %s: %s (expected: a free port, or dns = off)"
                            .formatted(Addresses.text(address), e.getMessage());
            if (!configuration.isDefault(ConfigurationKey.DNS)) {
                throw new IOException(sentence, e);
            }
            LOG.log(Level.WARNING, "{0}. This peer runs without DNS", sentence);
            return Optional.empty();
        }
    }

    /// `resolv.conf` may list this peer, which must not forward to itself.
    private List<InetSocketAddress> systemServers() {
        return ResolvConf.read().servers().stream()
                .filter(it -> !configuration.dns().equals(Optional.of(it)))
                .toList();
    }

    /// Call this when the names or the peers of the mesh have changed.
    public void changed() {
        running.filter(_ -> listsHosts()).ifPresent(it -> it.files().changed());
    }

    /// {@return whether the hosts file may still lack a host}
    ///
    /// @param host empty: the host of any peer or registered node
    public boolean isPending(Optional<String> host) {
        return running.map(it -> listsHosts() && it.files().isPending(host)).orElse(true);
    }

    /// {@return what a host name of the mesh resolves to on this host}
    public ResolvedHost resolved(String host) {
        return running.map(it -> it.files().selection().lookup(host)).orElse(ResolvedHost.UNKNOWN);
    }

    /// Renews the answer of [#resolved] in the background.
    public void resolveAgain(String host) {
        running.ifPresent(it -> it.files().resolveAgain(host));
    }

    /// {@return the resolver files that cannot be written}
    public List<UnwrittenFile> unwritten() {
        return running.map(it -> it.files().unwritten()).orElse(List.of());
    }

    /// {@return how many hosts were left out of the hosts file because of its size limit}
    public int omittedHosts() {
        return running.map(it -> it.files().selection().omitted()).orElse(0);
    }

    /// {@return where the name server listens; empty if it does not run}
    public Optional<InetSocketAddress> address() {
        return running.flatMap(Running::server).map(DnsServer::address);
    }

    /// {@return the settings, with `dns` set to the address that is actually bound}
    public List<Setting> withBoundAddress(List<Setting> settings) {
        if (running.isEmpty()) {
            return settings;
        }
        String key = ConfigurationKey.DNS.key();
        String bound = address().map(Addresses::text).orElse("off");
        return settings.stream()
                .map(it -> it.key().equals(key) ? new Setting(key, bound, it.origin()) : it)
                .toList();
    }

    /// {@return the counters of the port}
    public DnsStatistics statistics() {
        return running.flatMap(Running::server)
                .map(DnsServer::statistics)
                .orElse(DnsStatistics.NONE);
    }

    @Override
    public void close() {
        running.flatMap(Running::server).ifPresent(DnsServer::close);
        running.map(Running::files).ifPresent(ResolverFiles::close);
    }
}

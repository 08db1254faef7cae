package io.epmesh.node.dns;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.Setting;
import io.epmesh.node.kernel.AddressText;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.naming.NameHistory;
import io.epmesh.node.tasks.TaskThread;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A peer's name server, and the file in its data directory that leads nodes there. The thread
/// `inetrc` keeps the file in step with the system's settings, and owns the mutable fields.
public final class PeerDns implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PeerDns.class.getName());

    /// Erlang itself looks at `resolv.conf` this often.
    private static final int REFRESH_SECONDS = 5;

    private final Optional<DnsServer> server;
    private final InetrcFile file;
    private final List<String> hostNames;
    private final TaskThread thread;
    private Optional<ResolvConf> written = Optional.empty();
    private boolean hasWarned;

    /// Opens the DNS port, if it is configured and free.
    ///
    /// @param epmdPort of all hosts
    /// @throws IOException if a port that the operator chose is not free; says so in one sentence
    public PeerDns(
            Configuration configuration,
            Supplier<NameHistory> names,
            BooleanSupplier hasJoined,
            HostAliases aliases,
            int epmdPort,
            Consumer<Throwable> onBug)
            throws IOException {
        server =
                listen(
                        configuration,
                        () ->
                                new Resolver(
                                        names,
                                        hasJoined,
                                        () -> systemServers(configuration),
                                        new MappedHosts(aliases, epmdPort)));
        file = new InetrcFile(configuration.dataDir().resolve(Inetrc.FILE_NAME));
        hostNames = configuration.host().names();
        thread = new TaskThread("inetrc", onBug);
        var _ = thread.scheduleWithFixedDelay(this::refresh, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    private static Optional<DnsServer> listen(
            Configuration configuration, Supplier<Resolver> resolver) throws IOException {
        if (configuration.dns().isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress address = configuration.dns().get();
        try {
            return Optional.of(new DnsServer(address, resolver));
        } catch (IOException e) {
            String sentence =
                    "dns: cannot listen on %s: %s (expected: a free port, or dns = off)"
                            .formatted(AddressText.text(address), e.getMessage());
            if (!configuration.isDefault(ConfigurationKey.DNS)) {
                throw new IOException(sentence, e);
            }
            LOG.log(Level.WARNING, "{0}. This peer runs without DNS", sentence);
            return Optional.empty();
        }
    }

    /// The system may name this peer, which must not ask itself.
    private static List<InetSocketAddress> systemServers(Configuration configuration) {
        return ResolvConf.read().servers().stream()
                .filter(it -> !configuration.dns().equals(Optional.of(it)))
                .toList();
    }

    /// Without a server the file has no settings, so nodes that name it resolve as usual.
    private void refresh() {
        ResolvConf system = ResolvConf.read();
        if (written.equals(Optional.of(system))) {
            return;
        }
        try {
            file.write(
                    address()
                            .map(it -> new Inetrc(it, system, hostNames).after(""))
                            .orElse(Inetrc.MARK));
            written = Optional.of(system);
            hasWarned = false;
        } catch (IOException e) {
            LOG.log(
                    hasWarned ? Level.DEBUG : Level.WARNING,
                    "dns: cannot write {0}, and will keep trying: {1}",
                    file.path(),
                    e.toString());
            hasWarned = true;
        }
    }

    private Optional<InetSocketAddress> address() {
        return server.map(DnsServer::address);
    }

    /// {@return settings in which `dns` says where the port really is}
    public List<Setting> asBound(List<Setting> settings) {
        String key = ConfigurationKey.DNS.key();
        String bound = address().map(AddressText::text).orElse("off");
        return settings.stream()
                .map(it -> it.key().equals(key) ? new Setting(key, bound, it.origin()) : it)
                .toList();
    }

    /// {@return the counters of the port}
    public DnsStatistics statistics() {
        return server.map(DnsServer::statistics).orElse(DnsStatistics.NONE);
    }

    @Override
    public void close() {
        thread.shutdown();
        server.ifPresent(DnsServer::close);
        try {
            var _ = thread.awaitTermination(1, TimeUnit.SECONDS); // the disk may hang
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.epmesh.addon.tls;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.gossip.transport.MeshKey;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps the [TlsFiles] in step with the mesh's key and with this host's names and addresses. After
/// [#start], the thread `node-tls` owns all fields that are not volatile.
public final class CertificateKeeper implements AutoCloseable {
    private static final Logger LOG = System.getLogger(CertificateKeeper.class.getName());

    private static final long CHECK_SECONDS = 2;

    private final TlsFiles files;
    private final Supplier<CertifiedHosts> hosts;
    private final TaskThread thread;
    private volatile MeshKey key;
    private volatile Optional<SslContext> client = Optional.empty();

    private Optional<Issued> issued = Optional.empty();

    /// Why the last update of the files failed. The update is retried, but the failure is logged
    /// only once.
    private volatile Optional<Exception> failure = Optional.empty();

    private record Issued(MeshKey key, CertifiedHosts hosts, NodeCertificate certificate) {}

    /// @param configuration supplies the configuration with this host's current names; not called
    ///   before [#start]
    public CertificateKeeper(
            Path dataDir,
            Supplier<Configuration> configuration,
            MeshKey key,
            Consumer<Throwable> onBug) {
        this(new TlsFiles(dataDir), key, () -> hostsNow(configuration.get()), onBug);
    }

    CertificateKeeper(
            TlsFiles files,
            MeshKey key,
            Supplier<CertifiedHosts> hosts,
            Consumer<Throwable> onBug) {
        this.files = files;
        this.key = key;
        this.hosts = hosts;
        this.thread = new TaskThread("node-tls", onBug);
    }

    private static CertifiedHosts hostsNow(Configuration configuration) {
        List<InetAddress> addresses = OwnAddresses.nonLoopback();
        return CertifiedHosts.of(
                addresses.isEmpty()
                        ? configuration
                        : configuration.movedTo(addresses.getFirst(), addresses),
                addresses);
    }

    /// Writes the files, so that nodes which start after the peer find them, and follows changes
    /// from then on. The data directory must be locked.
    public void start() {
        check();
        var _ =
                thread.scheduleWithFixedDelay(
                        this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    /// Removes the nodes' TLS arguments. Called instead of [#start] when `node-tls` is off.
    /// Otherwise nodes would keep starting with old files, which may trust a key that the mesh has
    /// retired.
    public static void withdraw(Path dataDir) {
        try {
            new TlsFiles(dataDir).removeArguments();
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "node-tls is off, but nodes still start with the last certificate: {0}",
                    e.toString());
        }
    }

    /// Sets the mesh key from which the next check issues the certificate. Any thread may call
    /// this.
    public void use(MeshKey fresh) {
        key = fresh;
    }

    /// {@return the context with which the peer connects to nodes; empty before the start} Any
    /// thread.
    public Optional<SslContext> client() {
        return client;
    }

    /// {@return the files, if the last check could not write them} Any thread.
    public Optional<UnwrittenFile> unwritten() {
        return failure.map(it -> UnwrittenFile.Kind.CERTIFICATES.failed(files.directory(), it));
    }

    /// Updates the files if needed. A failure does not stop the peer, because all nodes of the host
    /// depend on the peer for lookups.
    void check() {
        try {
            update();
            failure = Optional.empty();
        } catch (IOException | GeneralSecurityException e) {
            if (failure.isEmpty() && !thread.isShutdown()) {
                LOG.log(
                        Level.WARNING,
                        "node-tls: cannot write {0}, so nodes keep the last certificate, if any: {1}",
                        files.node(),
                        e.toString());
            }
            failure = Optional.of(e);
        }
    }

    private void update() throws IOException, GeneralSecurityException {
        MeshKey keyNow = key;
        CertifiedHosts hostsNow = hosts.get();
        Optional<NodeCertificate> current =
                issued.filter(it -> it.key().equals(keyNow) && it.hosts().equals(hostsNow))
                        .map(Issued::certificate);
        if (current.isPresent() && failure.isEmpty()) {
            files.write(current.get()); // restores a file that is gone, changed or open to others
            return;
        }
        Optional<NodeCertificate> old = stored();
        NodeCertificate wanted =
                current.isPresent() ? current.get() : Renewal.of(old, keyNow, hostsNow);
        if (current.isEmpty()) {
            client = Optional.of(wanted.forClient());
            issued = Optional.of(new Issued(keyNow, hostsNow, wanted));
        }
        files.write(wanted);
        if (!old.equals(Optional.of(wanted))) {
            LOG.log(
                    Level.INFO,
                    "node-tls: nodes have a certificate for {0}; trusted authorities: {1}",
                    String.join(", ", hostsNow.all()),
                    wanted.authorities().size());
        }
    }

    private Optional<NodeCertificate> stored() {
        try {
            return Optional.of(files.read());
        } catch (IOException missingOrDamaged) {
            return Optional.empty(); // all files will be rewritten
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}

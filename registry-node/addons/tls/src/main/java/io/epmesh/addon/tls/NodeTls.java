package io.epmesh.addon.tls;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.core.network.PeerNetwork;
import io.epmesh.gossip.transport.MeshKey;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/// The add-on that gives the nodes of this host a certificate, if `node-tls` is on. Thread-safe.
public final class NodeTls {
    private volatile Optional<CertificateKeeper> keeper = Optional.empty();

    /// Loads the client certificate that a peer has left in the data directory. Nodes that use TLS
    /// reveal their names only to a client with a certificate.
    public static Optional<SslContext> storedClient(Configuration configuration) {
        if (!configuration.nodeTls()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TlsFiles(configuration.dataDir()).read().forClient());
        } catch (IOException noPeerHasRunYet) {
            return Optional.empty();
        }
    }

    /// Writes the nodes' files, or withdraws them if `node-tls` is off.
    public void start(PeerNetwork network, Optional<MeshKey> key, Consumer<Throwable> onBug) {
        Path dataDir = network.effective().dataDir();
        if (!network.effective().nodeTls()) {
            CertificateKeeper.withdraw(dataDir);
            return;
        }
        CertificateKeeper created =
                new CertificateKeeper(dataDir, network::effective, key.orElseThrow(), onBug);
        keeper = Optional.of(created);
        network.onNewKey(created::use);
        created.start();
    }

    /// {@return the context with which the peer connects to nodes}
    public Optional<SslContext> client() {
        return keeper.flatMap(it -> it.client());
    }

    public Optional<UnwrittenFile> unwritten() {
        return keeper.flatMap(it -> it.unwritten());
    }

    public void close() {
        keeper.ifPresent(it -> it.close());
    }
}

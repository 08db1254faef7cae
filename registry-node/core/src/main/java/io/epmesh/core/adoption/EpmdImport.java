package io.epmesh.core.adoption;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SavedPort;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.mesh.DataDirectory;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.protocol.NodeName;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Saves the names of a running epmd in the data directory. At its next start the peer adopts those
/// whose nodes are proven alive. Packages use this when the service manager holds the epmd's
/// socket, because the peer's own takeover could not end such an epmd. With `takeover` the import
/// ends the epmd, which needs permission to signal it.
public final class EpmdImport {
    private static final Logger LOG = System.getLogger(EpmdImport.class.getName());

    private EpmdImport() {}

    /// Reads the names from the epmd and saves them.
    ///
    /// @param tls the context with which nodes that use TLS are probed
    /// @return exit code: 0 if the names were saved or there is no epmd; 1 otherwise, with a
    ///   sentence in the log
    public static int run(Configuration configuration, Optional<SslContext> tls)
            throws InterruptedException {
        return run(configuration, tls, Deadlines.ofThisProcess());
    }

    static int run(Configuration configuration, Optional<SslContext> tls, Deadlines deadlines)
            throws InterruptedException {
        int port = configuration.epmd().port();
        if (port == 0) {
            return refuse("epmd-port: 0 (expected: the port of the other epmd)");
        }
        DistributionHandshake handshake =
                new DistributionHandshake(
                        deadlines.of(DistributionHandshake.DEFAULT_DEADLINE), () -> tls);
        try {
            Takeover takeover = Takeover.of(configuration.epmd(), handshake, deadlines);
            return switch (takeover.inspect()) {
                case Takeover.Found.Nothing() -> {
                    LOG.log(
                            Level.INFO,
                            "import: no epmd on port {0}, nothing to import",
                            Integer.toString(port));
                    yield 0;
                }
                case Takeover.Found.Foreign(String reason) -> refuse(reason);
                case Takeover.Found.Epmd(List<SavedNode> nodes) -> {
                    int code = write(configuration, nodes);
                    if (code == 0) {
                        new SavedPort(configuration).saveAddresses();
                    }
                    yield code == 0 && configuration.takeover() ? end(takeover) : code;
                }
            };
        } finally {
            handshake.close();
        }
    }

    private static int write(Configuration configuration, List<SavedNode> nodes) {
        Path directory = configuration.dataDir();
        try {
            Files.createDirectories(directory);
            try (FileChannel _ = DataDirectory.lock(directory);
                    RegistrationLog log = RestartRecovery.log(configuration)) {
                Map<NodeName, SavedNode> known = new HashMap<>();
                log.nodes().forEach(node -> known.put(node.name(), node));
                nodes.forEach(
                        node -> log.put(known.merge(node.name(), node, RestartRecovery::newer)));
            }
        } catch (DataDirectory.InUseException | IOException e) {
            return refuse(String.valueOf(e.getMessage()));
        }
        LOG.log(
                Level.INFO,
                "import: saved {0} names for the next start: {1}",
                nodes.size(),
                nodes.stream().map(node -> node.name().value()).toList());
        return 0;
    }

    private static int end(Takeover takeover) throws InterruptedException {
        return takeover.end().map(EpmdImport::refuse).orElse(0);
    }

    private static int refuse(String reason) {
        LOG.log(Level.ERROR, "import: {0}", reason);
        return 1;
    }
}

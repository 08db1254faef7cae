package io.epmesh.gossip.stack;

import io.epmesh.base.files.FileErrors;
import io.epmesh.gossip.stack.StackFile.Layer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.TP;
import org.jgroups.stack.Protocol;
import org.jgroups.util.SocketFactory;
import org.jgroups.util.Util;

/// Creates one JGroups channel from a [StackPlan]. An instance can be used only once. Not
/// thread-safe.
class ChannelMaker implements ProtocolStackConfigurator {
    private final StackPlan plan;
    private final SocketFactory sockets;
    private final String mesh;

    /// The protocols that JGroups has begun to initialise, the transport first.
    private final List<Protocol> begun = new ArrayList<>();

    ChannelMaker(StackPlan plan, SocketFactory sockets, String mesh) {
        this.plan = plan;
        this.sockets = sockets;
        this.mesh = mesh;
    }

    /// Creates the channel, without opening a port.
    ///
    /// @throws SourceException if a discovery protocol cannot reach its directory, database or
    ///   bucket
    JChannel make() throws Exception {
        Util.resetCachedAddresses(true, true); // the host's addresses may have changed
        try {
            return new JChannel(this);
        } catch (Exception e) {
            begun.forEach(Plugins::closeClients);
            if (begun.isEmpty()
                    && StackException.messages(e)
                            .matches("(?s).*(bind_addr|not a valid address).*")) {
                throw plan.lacksAddress(e);
            }
            throw !begun.isEmpty() && begun.getLast() instanceof FILE_PING source
                    ? new SourceException(source, e)
                    : e;
        }
    }

    @Override
    public List<ProtocolConfiguration> getProtocolStack() {
        return plan.layers().stream().map(Layer::configuration).toList();
    }

    @Override
    public String getProtocolStackString() {
        return String.join(":", plan.protocols()); // attributes may be passwords
    }

    @Override
    public void afterCreation(Protocol protocol) throws StackException {
        begun.add(protocol);
        if (protocol instanceof TP && plan.takesSockets()) {
            protocol.setSocketFactory(sockets);
        } else if (protocol instanceof FILE_PING source) {
            beforeOpening(source);
        }
    }

    /// Runs before a discovery protocol opens its directory, database or bucket.
    void beforeOpening(FILE_PING source) throws StackException {
        if (source.getClass() == FILE_PING.class) {
            createDirectory(directoryOf(source));
        }
    }

    final Path directoryOf(FILE_PING source) {
        return Path.of(source.getLocation(), mesh);
    }

    /// Creates the directory of `FILE_PING` in advance. If that is impossible, `FILE_PING` itself
    /// would fail only while joining, with a `NullPointerException`.
    private static void createDirectory(Path directory) throws StackException {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw cannotCreate(directory, e);
        }
    }

    static StackException cannotCreate(Path directory, IOException cause) {
        return new StackException(
                "FILE_PING cannot create %s (%s)".formatted(directory, FileErrors.reason(cause)),
                "mount the share and let the peer's user write there, or correct location");
    }
}

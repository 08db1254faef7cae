package io.epmesh.gossip.stack;

import io.epmesh.base.files.WriteTrial;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.discovery.PeerSearch;
import io.epmesh.gossip.jgroups.JGroupsProcess;
import io.epmesh.gossip.transport.PortCounters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import org.jgroups.JChannel;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.PING;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.UDP;
import org.jgroups.util.SocketFactory;

/// Builds a stack's channel as a starting peer does, but does not connect it.
public sealed interface StackRehearsal {
    /// The stack cannot run.
    record Failed(JoinProblem problem) implements StackRehearsal {}

    /// The stack can run if its port is free and its servers answer.
    ///
    /// @param listens where the transport would listen; port 0 if it needs no particular port
    /// @param servers what the stack depends on, and was not contacted
    record Built(InetSocketAddress listens, boolean isUdp, List<String> servers)
            implements StackRehearsal {}

    /// Rehearses a stack on this thread.
    ///
    /// @param timeout for resolving the names in `join`
    static StackRehearsal of(StackSettings stack, NetworkSettings settings, Duration timeout)
            throws InterruptedException {
        JGroupsProcess.prepare();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (StackLog _ = new StackLog();
                PeerSearch search = new PeerSearch(settings, timeout, timeout)) {
            NetworkSettings.Place place = settings.place().get();
            search.seeds().setDefaultPort(place.port());
            search.seeds().resolve(timeout);
            if (stack.plugins().isPresent()) {
                Plugins.install(stack.plugins().get());
            }
            StackPlan plan = new StackPlan(stack, settings, place, search.seeds().of(_ -> true));
            try (StackSockets sockets =
                    new StackSockets(search.problems(), new PortCounters(), _ -> {})) {
                return build(plan, StackSocketFactory.of(sockets, stack), settings.meshName());
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception | LinkageError | ServiceConfigurationError e) { // as plug-ins throw
            return new Failed(StackException.explain(stack.name(), e));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /// A discovery protocol would create its directory, table or bucket. So the build stops once
    /// JGroups has accepted the protocol's attributes, and is repeated with a stand-in, as when a
    /// peer runs without its source.
    private static Built build(StackPlan plan, SocketFactory sockets, String mesh)
            throws Exception {
        List<String> servers = new ArrayList<>(plan.isTunnel() ? List.of("a router") : List.of());
        while (true) {
            List<FILE_PING> skipped = new ArrayList<>();
            ChannelMaker maker =
                    new ChannelMaker(plan, sockets, mesh) {
                        @Override
                        void beforeOpening(FILE_PING source) throws StackException {
                            skipped.add(source);
                            throw new StackException("a rehearsal opens no source", "");
                        }
                    };
            try (JChannel channel = maker.make()) {
                TP transport = channel.getProtocolStack().getTransport();
                boolean hasFixedPort = !plan.isTunnel() && transport.getPortRange() == 0;
                return new Built(
                        new InetSocketAddress(
                                transport.getBindAddr(),
                                hasFixedPort ? transport.getBindPort() : 0),
                        transport instanceof UDP,
                        servers);
            } catch (SourceException e) {
                FILE_PING source = skipped.stream().findFirst().orElseThrow(() -> e);
                if (source.getClass() == FILE_PING.class) {
                    try {
                        WriteTrial.inOrAbove(maker.directoryOf(source));
                    } catch (IOException cannotWrite) {
                        throw ChannelMaker.cannotCreate(maker.directoryOf(source), cannotWrite);
                    }
                } else {
                    servers.add("the server of " + source.getName());
                }
                plan.standInFor(e, PING.class); // unlike TCPPING, it accepts port 0
            }
        }
    }
}

package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.discovery.Poller;
import io.epmesh.gossip.discovery.Seeds;
import io.epmesh.gossip.discovery.Source;
import io.epmesh.gossip.transport.Destination;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.stack.Protocol;

/// A connected JGroups channel. Owned by the thread `gossip-join`.
///
/// ```
/// MembershipProtocol             gossip messages; passes views down
/// SrvPing, FilePing, JdbcPing    one for each such target of join
/// NettyTransport
/// ```
final class GossipChannel implements AutoCloseable {
    /// JGroups keeps lower protocol ids for itself.
    private static final int FIRST_ID = 1_024;

    private final JChannel channel;
    private final MembershipProtocol top;
    private final List<Poller> pollers = new ArrayList<>();

    GossipChannel(
            NetworkSettings settings, NettyTransport bottom, MembershipProtocol top, Seeds seeds)
            throws Exception {
        this.top = top;
        Map<JoinTarget, Protocol> discoveries = new LinkedHashMap<>();
        settings.join()
                .targets()
                .forEach(target ->
                        discovery(target, settings).ifPresent(it -> discoveries.put(target, it)));
        List<Protocol> protocols = new ArrayList<>(List.of(bottom));
        for (Protocol discovery : discoveries.values()) {
            protocols.add(discovery.setId((short) (FIRST_ID + protocols.size())));
        }
        protocols.add(top);
        Address own =
                PeerAddress.of(
                        new Destination(settings.self(), settings.incarnation(), bottom.listens()));
        channel = new JChannel(protocols);
        try {
            channel.name(settings.self().toString()).addAddressGenerator(() -> own);
            channel.connect(settings.meshName());
        } catch (Exception e) {
            channel.close();
            throw e;
        }
        if (!discoveries.isEmpty()) {
            top.installView();
        }
        discoveries.forEach((target, it) -> pollers.add(seeds.poll(target, source(it))));
    }

    private Source source(Protocol discovery) {
        return discovery instanceof SharedList.Store store
                ? new SharedList(store, top::view, System::nanoTime)
                : (Source) discovery;
    }

    /// The discovery protocol of a target, if it needs one. A peer without such a target loads
    /// neither the JDBC driver nor JNDI.
    private static Optional<Protocol> discovery(JoinTarget target, NetworkSettings settings) {
        return switch (target) {
            case JoinTarget.Service(String name) -> Optional.of(new SrvPing(name));
            case JoinTarget.Directory(Path path) ->
                    Optional.of(new FilePing(path, settings.meshName(), settings.self()));
            case JoinTarget.Database database -> Optional.of(new JdbcPing(database));
            case JoinTarget.Peer _, JoinTarget.DnsName _, JoinTarget.Multicast _ ->
                    Optional.empty();
        };
    }

    /// Passes the current peers to the discovery protocols.
    void refresh() {
        if (!pollers.isEmpty()) {
            top.installView();
        }
    }

    @Override
    public void close() {
        pollers.forEach(Poller::close);
        channel.close();
    }
}

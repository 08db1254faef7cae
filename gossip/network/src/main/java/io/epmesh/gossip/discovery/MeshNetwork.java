package io.epmesh.gossip.discovery;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.transport.PortCounters;
import java.net.InetAddress;
import java.util.List;

/// A [Network] between hosts, with what a peer needs to choose its address and to report on it.
/// Thread-safe.
public interface MeshNetwork extends Network {
    /// What this network knows about the addresses of other peers.
    PeerSearch search();

    NetworkReport report();

    PortCounters counters();

    /// Connections and frames that were refused since the last attempt to join.
    long refused();

    /// Sets further addresses of this host at which peers may connect. It applies within seconds. A
    /// network that has only one address ignores them.
    default void alsoListenOn(List<InetAddress> addresses) {}

    /// For IPv4 and for IPv6, the first local address at which another peer has connected since the
    /// port was bound.
    default List<InetAddress> firstCalledAt() {
        return List.of();
    }
}

package io.epmesh.names;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Optional;

/// The nodes of this host, by the names under which they have registered. Any thread may read them,
/// but only the thread `epmd` may change them.
public interface OwnNodes {
    Collection<PublishedNode> all();

    Optional<PublishedNode> find(String name);

    /// Lists a node that has registered from another host at the endpoint of its mapping.
    ///
    /// @return whether that has happened
    boolean publishAt(String name, InetSocketAddress mapped);

    /// Sets the state with which the next registration of a name is listed, or takes it back.
    void expect(String name, Optional<ClusterState> cluster);

    /// Publishes the state that a listed node has reported.
    void report(String name, Optional<ClusterState> cluster);
}

/// Replicates opaque, typed values between peers. Independent of Erlang and of the network.
module io.epmesh.gossip {
    requires static transitive org.jspecify;
    requires transitive io.epmesh.base;
    requires transitive org.pcollections; // snapshots hand out persistent maps

    exports io.epmesh.gossip;
    exports io.epmesh.gossip.journal;
    exports io.epmesh.gossip.runtime;
    exports io.epmesh.gossip.status;
}

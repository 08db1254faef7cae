/// A TCP proxy for Erlang distribution, whose connections can be cut, slowed and restored. It does
/// not depend on the gossip mesh.
module io.epmesh.relay {
    requires static transitive org.jspecify;
    requires transitive io.epmesh.base;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires transitive io.netty.handler; // callers pass in the tunnel's SslContext
    requires transitive io.netty.transport; // a Handover has a channel

    exports io.epmesh.relay;
    exports io.epmesh.relay.listing;
    exports io.epmesh.relay.policy;
    exports io.epmesh.relay.destination;
}

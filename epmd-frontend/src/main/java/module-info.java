/// The EPMD protocol, its server, and a client for tests and tools. Independent of the mesh.
///
/// The API exposes Netty's transport and buffers on purpose: an [io.epmesh.epmd.requests.Extension]
/// takes over a channel.
module io.epmesh.epmd {
    requires static transitive org.jspecify;
    requires transitive io.epmesh.base;
    requires transitive io.netty.buffer;
    requires transitive io.netty.transport;
    requires transitive io.netty.codec;
    requires transitive io.netty.common;
    requires transitive io.netty.handler; // callers pass in the SslContext for probes
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;

    exports io.epmesh.epmd;
    exports io.epmesh.epmd.admission;
    exports io.epmesh.epmd.client;
    exports io.epmesh.epmd.handshake;
    exports io.epmesh.epmd.nodes;
    exports io.epmesh.epmd.protocol;
    exports io.epmesh.epmd.registry;
    exports io.epmesh.epmd.requests;
    exports io.epmesh.epmd.sockets;
}

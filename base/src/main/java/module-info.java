/// Bytes, addresses, files, certificates, threads, and queries to the operating system. Independent
/// of the mesh and of Erlang.
module io.epmesh.base {
    requires static transitive org.jspecify;
    requires static org.bouncycastle.provider;
    requires io.netty.common;
    requires transitive io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires java.management;
    requires jdk.net;

    exports io.epmesh.base.bytes;
    exports io.epmesh.base.certificates;
    exports io.epmesh.base.files;
    exports io.epmesh.base.network;
    exports io.epmesh.base.system;
    exports io.epmesh.base.threads;
}

/// Finds other peers, and carries gossip between them.
module io.epmesh.gossip.network {
    requires static transitive org.jspecify;
    requires com.github.benmanes.caffeine;
    requires transitive io.epmesh.gossip;
    requires transitive io.netty.buffer;
    requires io.netty.codec;
    requires transitive io.netty.common;
    requires transitive io.netty.handler; // a peer's other connections use MeshKey too
    requires transitive io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires java.logging;
    requires java.naming;
    requires transitive java.sql; // in the signature of JdbcTransactions.Work
    requires org.jgroups;

    exports io.epmesh.gossip.discovery;
    exports io.epmesh.gossip.jgroups;
    exports io.epmesh.gossip.stack;
    exports io.epmesh.gossip.transport;
}

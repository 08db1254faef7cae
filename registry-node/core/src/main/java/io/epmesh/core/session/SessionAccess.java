package io.epmesh.core.session;

import io.epmesh.api.config.Operator;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.function.Predicate;

/// Decides what the clients of sessions may do. Called on their event loop.
///
/// @param local whether a connection comes from this host
/// @param reader whether another host may read the mesh
/// @param operator decides who may write
public record SessionAccess(
        Predicate<Channel> local, Predicate<InetAddress> reader, Operator operator) {}

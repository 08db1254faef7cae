package io.epmesh.epmd.admission;

import io.epmesh.epmd.admission.Access.AccessOperation;
import io.epmesh.epmd.sockets.Locality;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/// Checks the permissions of connections. Clients on this host may do everything, and [Access]
/// decides for other hosts. Owned by the event loop.
public final class Admission {
    private final Locality locality;
    private final List<InetAddress> addresses;
    private final Access access;
    private final RequestCounters counters;

    /// @param addresses the local addresses at which clients are served, besides loopback; empty
    ///   means all addresses
    public Admission(
            Locality locality,
            List<InetAddress> addresses,
            Access access,
            RequestCounters counters) {
        this.locality = locality;
        this.addresses = addresses;
        this.access = access;
        this.counters = counters;
    }

    public boolean isLocal(Channel channel) {
        return locality.isLocal(remote(channel), local(channel));
    }

    /// Whether to serve a connection at all. Checked before anything is read from it or set up for
    /// it, so a refusal costs only an accept and a close.
    public boolean mayConnect(Channel channel) {
        if (!isServed(local(channel))) {
            counters.count(RequestCounters.Event.NOT_ALLOWED);
            return false;
        }
        return may(AccessOperation.ASK, channel);
    }

    /// Whether clients are served at this local address. The check is needed because an inherited
    /// socket may listen on more addresses than are configured.
    private boolean isServed(InetAddress local) {
        return addresses.isEmpty()
                || local.isLoopbackAddress()
                || addresses.contains(local)
                || addresses.stream()
                        .anyMatch(
                                it -> it.isAnyLocalAddress() && it.getClass() == local.getClass());
    }

    public boolean mayRegister(Channel channel) {
        return may(AccessOperation.REGISTER, channel);
    }

    /// Like [#mayRegister], but a refusal is neither counted nor reported.
    public boolean wouldRegister(Channel channel) {
        return allows(AccessOperation.REGISTER, channel);
    }

    private boolean may(AccessOperation operation, Channel channel) {
        if (allows(operation, channel)) {
            return true;
        }
        counters.count(RequestCounters.Event.NOT_ALLOWED);
        access.refused(operation, remote(channel));
        return false;
    }

    private boolean allows(AccessOperation operation, Channel channel) {
        InetAddress remote = remote(channel);
        return access.allows(operation, remote) || locality.isLocal(remote, local(channel));
    }

    private static InetAddress remote(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    private static InetAddress local(Channel channel) {
        return ((InetSocketAddress) channel.localAddress()).getAddress();
    }
}

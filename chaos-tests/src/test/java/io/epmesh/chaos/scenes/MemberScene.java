package io.epmesh.chaos.scenes;

import java.util.ArrayList;
import java.util.List;

/// A cluster with a member on a host that has no peer. The nodes `a` and `b` run on h1, and the
/// member is the release `db` on h3. h1 and h2 have peers, and the member asks that of h2 first.
///
/// @param isAskedPeerDown whether the peer of h2 has stopped before the member starts
/// @param isNameOnLoopback whether h3 resolves its own name to loopback, as Debian does
/// @param hasDns whether the hosts resolve each other's names. With plain Erlang they always do
record MemberScene(Link link, boolean isAskedPeerDown, boolean isNameOnLoopback, boolean hasDns) {
    /// How the other hosts reach the member's host.
    enum Link {
        DIRECT,
        /// Through the address of h4, which forwards ports. The member cannot use that route.
        PUBLISHED,
        IPV6_ONLY
    }

    /// A few scenes in which each value of each field occurs.
    static List<MemberScene> usual() {
        return List.of(
                new MemberScene(Link.DIRECT, true, true, false),
                new MemberScene(Link.PUBLISHED, false, false, true),
                new MemberScene(Link.IPV6_ONLY, false, false, true));
    }

    static List<MemberScene> all() {
        List<MemberScene> scenes = new ArrayList<>();
        for (Link link : Link.values()) {
            for (int bits = 0; bits < 8; bits++) {
                scenes.add(
                        new MemberScene(link, (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0));
            }
        }
        return scenes;
    }

    MemberScene withDns() {
        return new MemberScene(link, isAskedPeerDown, isNameOnLoopback, true);
    }

    String address(int host) {
        return (link == Link.IPV6_ONLY ? "fd00:213:77::" : "10.213.77.") + host;
    }

    /// The address at which the other hosts reach the member.
    String memberAddress() {
        return address(link == Link.PUBLISHED ? 4 : 3);
    }

    /// An address in the form that can be followed by a port.
    String bracketed(String address) {
        return link == Link.IPV6_ONLY ? "[" + address + "]" : address;
    }

    /// The flags that each node needs in this network.
    String protocolFlags() {
        return link == Link.IPV6_ONLY ? "-proto_dist inet6_tcp" : "";
    }

    /// The member's `EPMESH_PEER`. It has names wherever they resolve, and a second peer only if
    /// the first is down.
    String askedPeers() {
        String first = hasDns ? "h2" : address(2);
        return isAskedPeerDown ? first + "," + (hasDns ? "h1" : address(1)) : first;
    }

    String hostsFile(int host) {
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n::1 localhost\n");
        String loopback = link == Link.IPV6_ONLY ? "::1" : "127.0.1.1";
        text.append(host == 3 && isNameOnLoopback ? loopback : address(host));
        text.append(" h").append(host).append('\n');
        for (int other = 1; other <= 3; other++) {
            if (hasDns && other != host) {
                text.append(other == 3 ? memberAddress() : address(other));
                text.append(" h").append(other).append('\n');
            }
        }
        return text.toString();
    }
}

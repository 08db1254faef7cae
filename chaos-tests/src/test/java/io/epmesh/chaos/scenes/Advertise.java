package io.epmesh.chaos.scenes;

/// A peer's setting `advertise`.
enum Advertise {
    UNSET,
    LAN,
    VPN,
    IPV6;

    /// Without the setting, a peer advertises its gossip address.
    Network network() {
        return switch (this) {
            case UNSET, LAN -> Network.LAN;
            case VPN -> Network.VPN;
            case IPV6 -> Network.IPV6;
        };
    }

    /// The line for the configuration of a host's peer.
    String line(int host) {
        return this == UNSET ? "# no advertise" : "advertise = " + network().address(host);
    }
}

package io.epmesh.chaos.scenes;

/// A peer's setting `advertise`.
enum Advertise {
    UNSET,
    LAN,
    VPN;

    /// Without the setting, a peer advertises its gossip address.
    Network network() {
        return this == VPN ? Network.VPN : Network.LAN;
    }

    /// The line for the configuration of a host's peer.
    String line(int host) {
        return this == UNSET ? "# no advertise" : "advertise = " + network().address(host);
    }
}

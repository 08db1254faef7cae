package io.epmesh.chaos.scenes;

/// A host in one of its networks: where a name leads, or where a call has arrived.
///
/// @param host the host's number, from 1
record Place(int host, Network network) {
    String address() {
        return network.address(host);
    }

    @Override
    public String toString() {
        return "h%d over %s".formatted(host, network);
    }
}

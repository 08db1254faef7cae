package io.epmesh.chaos.scenes;

/// What happens to a peer between the two rounds of calls.
sealed interface Change {
    /// The number of the peer's host.
    int host();

    /// The peer stops, and stays down. With plain Erlang, the host's epmd does.
    record Stop(int host) implements Change {
        @Override
        public String toString() {
            return "the peer of h%d stops".formatted(host);
        }
    }

    /// The peer restarts with another setting. With plain Erlang, nothing happens.
    record Restart(int host, Advertise advertise) implements Change {
        @Override
        public String toString() {
            return "the peer of h%d restarts with %s"
                    .formatted(host, advertise.line(host).replace("# ", ""));
        }
    }
}

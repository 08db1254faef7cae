package io.epmesh.chaos.scenes;

/// What happens between the two rounds of calls.
sealed interface Change {
    /// The number of the host that this change affects.
    int host();

    /// The peer stops, and stays down. In the reference run with plain Erlang, the host's epmd
    /// stops.
    record Stop(int host) implements Change {
        @Override
        public String toString() {
            return "the peer of h%d stops".formatted(host);
        }
    }

    /// The peer restarts with another `advertise` setting. In the reference run with plain Erlang,
    /// nothing happens.
    record Restart(int host, Advertise advertise) implements Change {
        @Override
        public String toString() {
            return "the peer of h%d restarts with %s"
                    .formatted(host, advertise.line(host).replace("# ", ""));
        }
    }

    /// The peer stops as in [Stop], and so misses the restart of the other host's targets.
    record StopAndMissRestarts(int host) implements Change {
        @Override
        public String toString() {
            return "the peer of h%d stops, and then the other host's targets restart"
                    .formatted(host);
        }
    }

    /// The targets are killed and started again. Those without a fixed port get a new one.
    record RestartTargets(int host) implements Change {
        @Override
        public String toString() {
            return "the targets on h%d restart".formatted(host);
        }
    }

    /// The targets are killed.
    record EndTargets(int host) implements Change {
        @Override
        public String toString() {
            return "the targets on h%d end".formatted(host);
        }
    }

    /// The host keeps only loopback, like a laptop without Wi-Fi.
    record LoseAddresses(int host) implements Change {
        @Override
        public String toString() {
            return "h%d loses its addresses".formatted(host);
        }
    }

    /// The VPN's interface is removed on this host, and so on the other one too.
    record RemoveVpn(int host) implements Change {
        @Override
        public String toString() {
            return "the VPN goes down";
        }
    }

    /// The host's name server, which has refused all queries so far, stops answering.
    record SilenceDns(int host) implements Change {
        @Override
        public String toString() {
            return "the name server of h%d stops answering".formatted(host);
        }
    }
}

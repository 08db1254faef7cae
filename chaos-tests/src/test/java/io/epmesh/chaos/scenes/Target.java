package io.epmesh.chaos.scenes;

/// A node that the callers of a scene try to reach.
///
/// @param number unique in its scene
/// @param host the number of the host on which it runs
/// @param hostPart its name after the `@`
/// @param port at which it listens before the change
record Target(int number, int host, String hostPart, int port, Binding binding, Listing listing) {

    /// The addresses on which a target listens.
    sealed interface Binding {}

    record Everywhere() implements Binding {}

    record Only(Network network) implements Binding {}

    /// How the mesh learns of a target.
    sealed interface Listing {}

    record Registered(CallerMode mode) implements Listing {}

    /// The target has a fixed port and does not register. Its mapping gives only the port.
    ///
    /// @param writer the number of the host on which the mapping is added
    record MappedByName(int writer) implements Listing {}

    /// Like [MappedByName], but the mapping also gives the host's address in `network`.
    record MappedByAddress(int writer, Network network) implements Listing {}

    String name() {
        return "t" + number + "@" + hostPart;
    }

    boolean isMapped() {
        return !(listing instanceof Registered);
    }

    boolean isNamedByAddress() {
        return Character.isDigit(hostPart.charAt(0));
    }

    /// Whether the host part is a loopback name, which refers to a different host for each caller.
    boolean isNamedByLoopback() {
        return hostPart.equals("localhost") || hostPart.startsWith("127.");
    }

    boolean isOnlyOnLoopback() {
        return binding instanceof Only(Network network) && network.isLoopback();
    }

    boolean listensOn(Network network) {
        return binding.equals(new Everywhere()) || binding.equals(new Only(network));
    }

    @Override
    public String toString() {
        String where =
                switch (binding) {
                    case Everywhere() -> "all addresses";
                    case Only(Network network) -> "only " + network.address(host);
                };
        String how =
                switch (listing) {
                    case Registered(CallerMode mode) -> "registers, with " + mode;
                    case MappedByName(int writer) ->
                            "is mapped on h%d to %d".formatted(writer, port());
                    case MappedByAddress(int writer, Network network) ->
                            "is mapped on h%d to %s:%d"
                                    .formatted(writer, network.address(host), port());
                };
        return "%s runs on h%d, listens on %s, and %s".formatted(name(), host, where, how);
    }
}

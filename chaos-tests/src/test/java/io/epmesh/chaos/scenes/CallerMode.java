package io.epmesh.chaos.scenes;

/// How a node uses epmesh.
enum CallerMode {
    NO_SETTING("no setting"),
    ENV("epmesh env --forward"),
    CLIENT("the client"),
    LIBRARY("the epmdless library");

    private final String words;

    CallerMode(String words) {
        this.words = words;
    }

    /// Whether the node has Erlang's own `erl_epmd`.
    boolean isOrdinary() {
        return this == NO_SETTING || this == ENV;
    }

    @Override
    public String toString() {
        return words;
    }
}

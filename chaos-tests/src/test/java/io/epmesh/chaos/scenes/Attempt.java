package io.epmesh.chaos.scenes;

/// A [Call] made by a node with a particular kind of epmesh integration.
record Attempt(CallerMode mode, Call call) {
    /// The same attempt in the first round, before the scene's [Change] is applied.
    Attempt before() {
        return new Attempt(mode, call.before());
    }

    @Override
    public String toString() {
        return "%s: a node with %s".formatted(call, mode);
    }
}

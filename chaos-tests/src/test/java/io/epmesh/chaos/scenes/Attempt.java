package io.epmesh.chaos.scenes;

/// A [Call] made by a node with a particular kind of epmesh integration.
record Attempt(Way way, Call call) {
    /// The same attempt in the first round, before the scene's [Change] is applied.
    Attempt before() {
        return new Attempt(way, call.before());
    }

    @Override
    public String toString() {
        return "%s: a node with %s".formatted(call, way);
    }
}

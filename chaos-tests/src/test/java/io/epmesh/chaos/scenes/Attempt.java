package io.epmesh.chaos.scenes;

/// A call by a node that uses epmesh in a certain way.
record Attempt(Way way, Call call) {
    /// The same attempt before the scene's change.
    Attempt before() {
        return new Attempt(way, call.before());
    }

    @Override
    public String toString() {
        return "%s: a node with %s".formatted(call, way);
    }
}

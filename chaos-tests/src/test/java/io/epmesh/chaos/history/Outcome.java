package io.epmesh.chaos.history;

/// How an operation ended.
public enum Outcome {
    /// The operation took effect.
    OK,
    /// The operation definitely had no effect.
    FAIL,
    /// The operation may have taken effect, or still may. Also used for observations.
    INFO
}

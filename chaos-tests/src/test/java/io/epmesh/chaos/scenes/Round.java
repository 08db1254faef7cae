package io.epmesh.chaos.scenes;

/// All calls of a scene are made before its [Change], and again after it.
enum Round {
    BEFORE,
    AFTER
}

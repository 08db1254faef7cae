package io.epmesh.chaos;

/// A step of a test.
interface Action {
    void run() throws Exception;
}

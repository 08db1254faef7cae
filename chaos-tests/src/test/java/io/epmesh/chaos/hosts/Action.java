package io.epmesh.chaos.hosts;

/// A step of a test.
public interface Action {
    void run() throws Exception;
}

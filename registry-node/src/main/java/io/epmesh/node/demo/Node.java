package io.epmesh.node.demo;

import java.io.IOException;

/// A node of the demo: Erlang, or a stand-in.
interface Node {
    /// An attempt to reach another node.
    ///
    /// @param input as typed in the node's shell
    /// @param answer as the node gave it
    record Ping(String input, String answer, boolean reached) {}

    /// `name@host`
    String name();

    Ping ping(Node other) throws IOException, InterruptedException, DemoException;
}

package io.epmesh.cli.demo;

import java.io.IOException;

/// A node of the demo: a real one, or a fake if Erlang is not installed.
interface Node {
    /// An attempt to reach another node.
    ///
    /// @param input the line shown as typed into the node's shell
    record Ping(String input, String answer, boolean reached) {}

    /// The node's full name, `name@host`.
    String name();

    Ping ping(Node other) throws IOException, InterruptedException, DemoException;
}

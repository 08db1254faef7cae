package io.epmesh.cli.demo;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A simulated host: a loopback address, and a script that runs commands in its environment.
///
/// @param port the EPMD port for its nodes
/// @param home the demo's directory
record Host(String name, InetAddress address, int port, Path home) {
    Path script() {
        return home.resolve(name);
    }

    Path file(String suffix) {
        return home.resolve(name + "." + suffix);
    }

    /// Prepares a command on this host.
    ///
    /// @param line arguments separated by single spaces
    ProcessBuilder process(Sandbox sandbox, String line, String... moreWords) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", script().toString()));
        command.addAll(List.of(line.split(" ", -1)));
        command.addAll(List.of(moreWords));
        return sandbox.process(command).directory(home.toFile());
    }
}

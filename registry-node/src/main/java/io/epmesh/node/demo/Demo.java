package io.epmesh.node.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/// One run of the demo, for one thread. Its processes and files go when it is closed, or when the
/// program ends in any way.
public final class Demo implements AutoCloseable {
    private final Launcher launcher;
    private final Transcript transcript;
    private final Sandbox sandbox;
    private final Network network = new Network();
    private Optional<Path> erl = Optional.empty();

    /// Makes a temporary directory, and starts no peer yet.
    ///
    /// @param out gets the tour
    /// @param environment the user's variables
    /// @throws DemoException if there is no place for the directory
    public Demo(PrintStream out, Map<String, String> environment) throws DemoException {
        launcher = Launcher.ofThisProgram();
        transcript = Transcript.to(out, environment);
        sandbox = Sandbox.create(environment);
    }

    /// Starts the mesh, and shows each step.
    ///
    /// @throws DemoException if a step fails
    /// @throws InterruptedException if this thread is interrupted
    public void tour() throws DemoException, InterruptedException {
        try {
            erl = ErlangNode.findErl(sandbox);
            network.open(sandbox.directory(), launcher, erl);
            new Tour(sandbox, network, transcript, erl.isPresent()).run();
        } catch (IOException e) {
            sandbox.blockIfShuttingDown();
            throw new DemoException(e.toString());
        } catch (DemoException e) {
            sandbox.blockIfShuttingDown();
            throw e;
        }
    }

    /// Says how to use the mesh, and keeps it up until a signal ends the program.
    ///
    /// @throws InterruptedException if this thread is interrupted
    public void stay() throws InterruptedException {
        String onH3 = "sh " + Host.quoted(network.host(3).script());
        transcript.heading("The mesh is yours. Ctrl-C ends it and removes its files.");
        transcript.line("   dashboard   " + network.dashboard(network.host(3)));
        transcript.line("   commands    " + onH3 + " epmesh peers");
        if (erl.isPresent()) {
            transcript.line("   your node   " + onH3 + " erl -sname me@h3");
        }
        new CountDownLatch(1).await();
    }

    /// Ends all processes and removes all files.
    ///
    /// @throws DemoException if something is left
    @Override
    public void close() throws DemoException {
        try (sandbox) {
            network.close();
        } catch (IOException e) {
            throw new DemoException("cannot close a port: " + e.getMessage());
        }
    }
}

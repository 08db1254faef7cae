package io.epmesh.cli.demo;

import io.epmesh.base.system.ShellLine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/// One run of the demo. Its processes and files are removed when it is closed, or when the program
/// ends in any way. Not thread-safe.
final class Demo implements AutoCloseable {
    private final Launcher launcher;
    private final Transcript transcript;
    private final Sandbox sandbox;
    private final DemoNetwork network = new DemoNetwork();
    private Optional<Path> erl = Optional.empty();

    /// Creates the temporary directory. No peer starts yet.
    ///
    /// @throws DemoException if the launcher was bypassed, or the directory cannot be created
    Demo(PrintStream out, Map<String, String> environment) throws DemoException {
        launcher = Launcher.ofThisProgram();
        transcript = Transcript.to(out, environment);
        sandbox = Sandbox.create(environment);
    }

    /// Starts the mesh and prints each step. The first step that fails ends the tour.
    void tour() throws DemoException, InterruptedException {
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

    /// Prints how to use the mesh, then blocks until a signal ends the program.
    void keepRunning() throws DemoException, InterruptedException {
        String onH3 = "sh " + ShellLine.quote(network.host(3).script());
        transcript.heading("The mesh is yours. Ctrl-C ends it and removes its files.");
        transcript.line("   dashboard   " + network.dashboard(network.host(3)));
        transcript.line(
                "   its token   cat "
                        + ShellLine.quote(sandbox.directory().resolve(DemoNetwork.TOKEN_FILE)));
        transcript.line("   commands    " + onH3 + " epmesh peers");
        if (erl.isPresent()) {
            transcript.line("   your node   " + onH3 + " erl -sname me@" + network.host(3).name());
        }
        transcript.checkOutputOpen();
        new CountDownLatch(1).await();
    }

    /// Kills all processes and removes all files.
    ///
    /// @throws DemoException if a port or the directory remains
    @Override
    public void close() throws DemoException {
        try (sandbox) {
            network.close();
        } catch (IOException e) {
            throw new DemoException("cannot close a port: " + e.getMessage());
        }
    }
}

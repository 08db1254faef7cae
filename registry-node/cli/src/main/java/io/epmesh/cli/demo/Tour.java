package io.epmesh.cli.demo;

import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Words;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The steps of the demo. Each command shown is really run, and its output is checked. A query is
/// repeated until the mesh has converged, and only its last output is shown. Not thread-safe.
final class Tour {
    private static final String START = "epmesh start --key-file mesh.pem --relay all";

    private final Sandbox sandbox;
    private final DemoNetwork network;
    private final Transcript transcript;
    private final boolean hasErlang;
    private final Map<Host, BackgroundProcess> peers = new LinkedHashMap<>();
    private final Host h1;
    private final Host h2;
    private final Host h3;
    private final Host h4;

    Tour(Sandbox sandbox, DemoNetwork network, Transcript transcript, boolean hasErlang) {
        this.sandbox = sandbox;
        this.network = network;
        this.transcript = transcript;
        this.hasErlang = hasErlang;
        h1 = network.host(1);
        h2 = network.host(2);
        h3 = network.host(3);
        h4 = network.host(4);
    }

    void run() throws IOException, InterruptedException, DemoException {
        transcript.line(
                "The hosts %s to %s are loopback addresses of this machine. Their shells"
                        .formatted(h1.name(), h4.name()));
        transcript.line("have variables for free ports, and those of 'epmesh env'.");
        if (!hasErlang) {
            transcript.line("There is no erl on the PATH, so the demo's own nodes speak EPMD.");
        }

        transcript.heading("1. Three peers share a key and form a mesh.");
        showCommand(h1, "epmesh keys new mesh.pem");
        startPeers(network.withPeers());

        transcript.heading("2. A node registers on its host, and every peer knows it.");
        String line = hasErlang && loadClient() ? Words.CLIENT_LINE : forward();
        List.of(h1, h2).forEach(it -> transcript.command(it.name() + "$", line));
        Node a = startNode("a@" + h1.name(), h1);
        Node b = startNode("b@" + h2.name(), h2);
        showCommand(h3, "epmesh names", a.name() + " .* live", b.name() + " .* live");

        transcript.heading(
                "3. %s has no peer, no epmd and no DNS name. One add-node serves all."
                        .formatted(h4.name()));
        Node c = startUnregisteredNode("c@" + h4.name(), h4);
        expectPang(a, c);
        showCommand(
                h3,
                "epmesh add-node %s %s:%d"
                        .formatted(c.name(), h4.address().getHostAddress(), h4.port()));
        expectPong(a, c);
        expectPong(b, c);

        transcript.heading("4. A peer is killed, and comes back with its names.");
        killPeer(h2);
        startPeers(List.of(h2));
        showCommand(
                h2,
                "epmesh names",
                a.name() + " .* live",
                b.name() + " .* (live|adopted)",
                c.name() + " .* mapping");

        transcript.heading("5. Any host can cut a connection, and fix it.");
        expectPong(a, b);
        // The cut fails while h3 lists the restarted peer as silent or orphaned.
        var _ = await(h3, "epmesh cables --format json", "silent\\W*$");
        showCommand(h3, "epmesh cut %s %s --reset".formatted(a.name(), b.name()));
        expectPang(a, b);
        showDiagnosis(h1, "epmesh doctor " + b.name(), "WRONG cut");
        showCommand(h3, "epmesh fix %s %s".formatted(a.name(), b.name()));
        expectPong(a, b);
    }

    /// Makes the hosts' shells load the Erlang client, if this machine's Erlang supports it. Only
    /// `ERL_AFLAGS` is copied: its value is the same on all hosts, and the shells have the other
    /// variables already.
    private boolean loadClient() throws IOException, InterruptedException, DemoException {
        String env = "epmesh env --client";
        String variables = sandbox.run(env, h1.process(sandbox, env)).output();
        Path file = h1.home().resolve(DemoNetwork.CLIENT_FILE);
        Files.write(
                file, variables.lines().filter(it -> it.startsWith("export ERL_AFLAGS=")).toList());
        String probe = "erl +Bi -noshell -s epmesh_epmd module_info -s erlang halt";
        if (sandbox.run(probe, h1.process(sandbox, probe)).exit() == 0) {
            return true;
        }
        Files.writeString(file, "");
        transcript.comment("this Erlang cannot load epmesh's client, so the nodes do without it");
        return false;
    }

    /// Lets the peers stand in for the epmd of h4, and returns the line that does so in a shell.
    private String forward() throws IOException {
        network.useAliases();
        return Words.FORWARD_LINE;
    }

    private void startPeers(List<Host> hosts)
            throws IOException, InterruptedException, DemoException {
        for (Host host : hosts) {
            String line =
                    host.equals(h1) ? START : START + " --join " + h1.address().getHostAddress();
            transcript.command(host.name() + "$", line + " &");
            String name = "the peer of " + host.name();
            peers.put(
                    host,
                    BackgroundProcess.start(
                            sandbox, name, host.process(sandbox, line), host.file("log")));
        }
        for (BackgroundProcess peer : peers.values()) {
            var _ = peer.awaitLine(" is up", "start");
        }
        // Check h1 last: it has no --join, so it reports "joined" even before the others connect.
        for (Host host : hosts.reversed()) {
            awaitJoin(host);
        }
    }

    /// Waits until the host's peer is ready. This is faster than `epmesh wait`, which also gives
    /// running nodes time to reread their hosts files. The demo's nodes start only after those
    /// files are written.
    private void awaitJoin(Host host) throws IOException, InterruptedException, DemoException {
        StepDeadline deadline = new StepDeadline();
        Optional<String> obstacle = obstacle(host);
        while (obstacle.isPresent()) {
            checkPeers();
            if (!deadline.pause()) {
                throw new DemoException(
                        "the peer of %s is not ready after %d s: %s"
                                .formatted(
                                        host.name(),
                                        deadline.elapsed().toSeconds(),
                                        obstacle.get()));
            }
            obstacle = obstacle(host);
        }
    }

    /// Why the host's peer is not ready; empty once it has joined and written its hosts file.
    private static Optional<String> obstacle(Host host) {
        String address = host.address().getHostAddress();
        try (MeshClient client = MeshClient.connect(address, host.port(), Sandbox.STEP_TIMEOUT)) {
            Readiness readiness = client.readiness(Optional.empty());
            if (!readiness.joined()) {
                return Optional.of(readiness.reason());
            }
            return readiness.hostsPending()
                    ? Optional.of("its hosts file is incomplete")
                    : Optional.empty();
        } catch (MeshClientException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void killPeer(Host host) throws InterruptedException {
        Process peer = Objects.requireNonNull(peers.remove(host)).process();
        transcript.command(host.name() + "$", "kill -9 " + peer.pid());
        peer.destroyForcibly().waitFor();
    }

    private Node startNode(String name, Host host)
            throws IOException, InterruptedException, DemoException {
        if (hasErlang) {
            return startErlang(name, host, "erl -sname " + name);
        }
        transcript.comment(name + " registers with its peer");
        return FakeNode.registered(name, host);
    }

    /// Starts a node without EPMD, since nothing listens at 127.0.0.1 for its host.
    private Node startUnregisteredNode(String name, Host host)
            throws IOException, InterruptedException, DemoException {
        if (hasErlang) {
            String line =
                    "erl -sname %s -start_epmd false -erl_epmd_port %d -hidden"
                            .formatted(name, host.port());
            return startErlang(name, host, line);
        }
        transcript.comment("%s listens at port %d".formatted(name, host.port()));
        return FakeNode.unregistered(name, host);
    }

    private Node startErlang(String name, Host host, String line)
            throws IOException, InterruptedException, DemoException {
        transcript.command(host.name() + "$", line);
        return ErlangNode.start(sandbox, host, name, line);
    }

    /// Shows a command that fails, and checks that it names the reason.
    private void showDiagnosis(Host host, String line, String reason)
            throws IOException, InterruptedException, DemoException {
        transcript.command(host.name() + "$", line);
        String output = sandbox.run(line, host.process(sandbox, line)).output();
        checkPeers();
        if (!output.contains(reason)) {
            throw new DemoException(
                    "'%s' on %s has no line '%s'".formatted(line, host.name(), reason), output);
        }
        transcript.output(output);
    }

    /// Repeats a command until its output matches all patterns, then shows that output.
    private void showCommand(Host host, String line, String... patterns)
            throws IOException, InterruptedException, DemoException {
        transcript.command(host.name() + "$", line);
        transcript.output(await(host, line, patterns));
    }

    private String await(Host host, String line, String... patterns)
            throws IOException, InterruptedException, DemoException {
        StepDeadline deadline = new StepDeadline();
        while (true) {
            String output = runChecked(host, line);
            List<String> missing = new ArrayList<>(List.of(patterns));
            missing.removeIf(it -> Pattern.compile(it).matcher(output).find());
            if (missing.isEmpty()) {
                return output;
            }
            if (!deadline.pause()) {
                throw new DemoException(
                        "'%s' on %s has no line '%s' after %d s"
                                .formatted(
                                        line,
                                        host.name(),
                                        missing.getFirst(),
                                        deadline.elapsed().toSeconds()),
                        output);
            }
        }
    }

    private void expectPong(Node from, Node to)
            throws IOException, InterruptedException, DemoException {
        showPing(from, to, Node.Ping::reached);
    }

    private void expectPang(Node from, Node to)
            throws IOException, InterruptedException, DemoException {
        showPing(from, to, ping -> !ping.reached());
    }

    private void showPing(Node from, Node to, Predicate<Node.Ping> expected)
            throws IOException, InterruptedException, DemoException {
        StepDeadline deadline = new StepDeadline();
        Node.Ping ping = from.ping(to);
        transcript.command(from.name().substring(0, from.name().indexOf('@')) + ">", ping.input());
        long waited = 0;
        while (!expected.test(ping)) {
            checkPeers();
            if (!deadline.pause()) {
                throw new DemoException(
                        "%s still answers '%s' with '%s' after %d s"
                                .formatted(from.name(), ping.input(), ping.answer(), waited));
            }
            ping = from.ping(to);
            waited = deadline.elapsed().toSeconds();
        }
        if (waited > 0) {
            transcript.comment("repeated for %d s".formatted(waited));
        }
        transcript.output(ping.answer());
    }

    /// Runs a command, checks its exit code, and returns its output.
    private String runChecked(Host host, String line)
            throws IOException, InterruptedException, DemoException {
        transcript.checkOutputOpen();
        Sandbox.Finished finished = sandbox.run(line, host.process(sandbox, line));
        checkPeers();
        if (finished.exit() != 0) {
            throw new DemoException(
                    "'%s' on %s ended with exit code %d"
                            .formatted(line, host.name(), finished.exit()),
                    finished.output());
        }
        return finished.output();
    }

    /// Reports a peer that has exited, because that explains a failure better than its symptoms do.
    private void checkPeers() throws IOException, DemoException {
        for (BackgroundProcess peer : peers.values()) {
            peer.checkAlive();
        }
    }
}

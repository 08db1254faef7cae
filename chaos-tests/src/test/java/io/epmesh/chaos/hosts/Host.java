package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static io.epmesh.chaos.hosts.Polling.awaitExit;

import io.epmesh.testkit.Launcher;
import io.epmesh.testkit.PeerHandle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// One host: a network, a host name, an address, a directory for its files.
///
/// @param entry how a command gets onto it
/// @param name its host name, which resolves on all hosts
/// @param address its IPv4 address
/// @param directory where its peer keeps configuration, data and log
public record Host(Entry entry, String name, String address, Path directory) {

    /// Prepares a process on this host. Like a service, the process gets its own session
    /// (`setsid`). A kernel that shares CPU time by session then gives it a full share, instead of
    /// a fraction of the test JVM's share.
    public ProcessBuilder process(String... command) {
        ProcessBuilder builder = new ProcessBuilder(entry.command(List.of(command)));
        builder.environment().putAll(Deadlines.variables(entry));
        return builder;
    }

    /// Kills a process started by [#process], and waits for its end.
    public void kill(Process process) {
        entry.inside(process).destroyForcibly();
        signal("CONT", process.toHandle()); // resume a launcher that was suspended
        awaitExit(process);
    }

    /// Sends a signal to a process started by [#process].
    public void signal(String name, Process process) {
        signal(name, entry.inside(process));
        if (name.equals("CONT")) {
            signal(name, process.toHandle());
        }
    }

    private static void signal(String name, ProcessHandle process) {
        Commands.run("kill", "-" + name, "" + process.pid());
    }

    /// Runs a command on this host to its end.
    public Finished run(String... command) {
        return Commands.run(process(command));
    }

    /// Runs `bin/epmesh` with these arguments on this host.
    public Finished epmesh(String... arguments) {
        return Commands.run(Peer.withApp(process(Peer.commandLine(arguments))));
    }

    /// The testkit's handle for the peer of this host.
    public PeerHandle handle() {
        return new PeerHandle(arguments -> {
            Finished finished = epmesh(arguments.toArray(String[]::new));
            return new Launcher.Result(finished.exit(), finished.out(), finished.err());
        });
    }

    /// The JSON with which the peer of this host answers GET `/api/v1/` + `path`.
    public JsonNode api(String path) {
        return Finished.json(get("/api/v1/" + path));
    }

    /// The body with which the peer of this host answers a GET, which must succeed.
    public String get(String path) {
        return request("GET " + path, "", "");
    }

    /// Sends JSON with PUT `/api/v1/` + `path` to the peer of this host, which must take it.
    public void put(String path, String json) {
        int length = json.getBytes(StandardCharsets.UTF_8).length;
        String headers = "X-Epmesh: 1\r\nContent-Length: %d\r\n".formatted(length);
        // COMPAT(0.10.0): its peers write no token, and let root make changes.
        if (Files.exists(tokenFile())) {
            headers += "Authorization: Bearer %s\r\n".formatted(token());
        }
        String _ = request("PUT /api/v1/" + path, headers, json);
    }

    /// The token that the peer of this host has written.
    public String token() {
        try {
            return Files.readString(tokenFile()).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path tokenFile() {
        return directory.resolve("data/operator");
    }

    private String request(String line, String headers, String content) {
        String request =
                "%s HTTP/1.0\r\nHost: 127.0.0.1:4371\r\n%s\r\n%s".formatted(line, headers, content);
        String answer =
                call(() -> {
                    try (Socket socket = new Socket()) {
                        socket.connect(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 4371),
                                HANG_MILLIS);
                        socket.setSoTimeout(HANG_MILLIS);
                        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                        return new String(
                                socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                    }
                });
        int body = answer.indexOf("\r\n\r\n");
        if (!answer.matches("(?s)HTTP/1\\.[01] 200 .*") || body < 0) {
            throw new AssertionError(line + " on " + name + ": " + answer);
        }
        return answer.substring(body + 4);
    }

    /// Runs `inside` in the network of this host, and returns its result.
    ///
    /// @throws AssertionError if it fails
    public <T> T call(Callable<T> inside) {
        FutureTask<T> task = new FutureTask<>(inside);
        Thread _ = thread(name + "-call", task);
        return resultOf(task);
    }

    /// Like [#call], but returns nothing if the host is off. `inside` has then not run.
    public <T> Optional<T> callIfRunning(Callable<T> inside) {
        FutureTask<T> task = new FutureTask<>(inside);
        return threadIfRunning(name + "-call", task).map(_ -> resultOf(task));
    }

    /// Starts a thread of this program whose sockets belong to this host. Returns once the thread
    /// is in the host's network, so that the caller may kill the host next.
    ///
    /// @throws AssertionError if the host is off
    public Thread thread(String threadName, Runnable inside) {
        return threadIfRunning(threadName, inside)
                .orElseThrow(() -> new AssertionError("on " + name + ": no namespace, it is off"));
    }

    private Optional<Thread> threadIfRunning(String threadName, Runnable inside) {
        FutureTask<Boolean> entering = new FutureTask<>(() -> Namespace.enter(entry::network));
        Thread thread =
                Thread.ofPlatform()
                        .name(threadName)
                        .daemon()
                        .start(() -> {
                            entering.run();
                            if (entering.state() == Future.State.SUCCESS && entering.resultNow()) {
                                inside.run();
                            }
                        });
        return resultOf(entering) ? Optional.of(thread) : Optional.empty();
    }

    private <T> T resultOf(Future<T> task) {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new AssertionError("on " + name + ": " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("on " + name + ": interrupted", e);
        }
    }

    /// Copies its peer's log, if there is one, to `NAME.log` of a directory.
    public void keepLog(Path logs) throws IOException {
        Path log = directory.resolve("log");
        if (Files.exists(log)) {
            Files.copy(log, logs.resolve(name + ".log"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /// The prefix that makes a command use this host's [Clock], if the host has its own.
    List<String> clock() {
        return Clock.of(this).command();
    }

    /// Asks the EPMD of `target` from this host.
    public EpmdQuery epmdOf(String target) {
        return new EpmdQuery(this, target);
    }

    /// Drops packets from `other`; packets to it still get through.
    public void dropFrom(Host other) {
        iptables("-I INPUT -s " + other.address + " -j", "DROP");
    }

    /// Applies a target (`DROP`, `REJECT --reject-with tcp-reset`) to TCP packets from others, in
    /// one rule set.
    public void refuseFrom(Collection<Host> others, String... target) {
        String sources = others.stream().map(Host::address).collect(Collectors.joining(","));
        iptables("-I INPUT -s " + sources + " -p tcp -j", target);
    }

    /// Drops packets from other hosts with some probability.
    public void lose(String probability) {
        iptables(
                "-I INPUT ! -i lo -m statistic --mode random --probability %s -j"
                        .formatted(probability),
                "DROP");
    }

    /// Runs this machine's `iptables`, so that a host needs none.
    private void iptables(String rule, String... target) {
        List<String> command = new ArrayList<>(List.of("nsenter", "--net=" + entry.network()));
        command.addAll(List.of("iptables", "-w"));
        command.addAll(List.of(rule.split(" ", -1)));
        command.addAll(List.of(target));
        Commands.run(command.toArray(String[]::new)).orFail();
    }

    /// Drops packets from all other hosts to a TCP port.
    public void dropPort(int port) {
        iptables("-I INPUT ! -i lo -p tcp --dport " + port + " -j", "DROP");
    }

    /// Drops packets from one host to a TCP port.
    public void dropPortFrom(Host other, int port) {
        iptables("-I INPUT -s %s -p tcp --dport %d -j".formatted(other.address, port), "DROP");
    }

    /// Drops everything from other hosts, except on connections to these TCP ports and on those
    /// that this host opens.
    public void acceptOnly(String... ports) {
        iptables("-P INPUT", "DROP");
        iptables("-I INPUT -i lo -j", "ACCEPT");
        iptables("-I INPUT -p tcp ! --syn -j", "ACCEPT");
        iptables(
                "-I INPUT -p tcp -m multiport --dports %s -j".formatted(String.join(",", ports)),
                "ACCEPT");
    }

    /// Removes all rules, but not the policy that [#acceptOnly] sets.
    public void dropNothing() {
        iptables("-F", "INPUT");
    }

    @Override
    public String toString() {
        return name;
    }
}

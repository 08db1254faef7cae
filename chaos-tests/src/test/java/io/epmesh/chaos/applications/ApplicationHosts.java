package io.epmesh.chaos.applications;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Action;
import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The hosts that all cells of [ApplicationsTest] share: the servers `h1` and `h2`, each with a
/// peer, and the laptop `h3`. A server's first address is a public one that no other host reaches.
final class ApplicationHosts implements AutoCloseable {

    static final String PEER = "epmesh start --key-file mesh.pem --join 10.0.0.1 --node-tls true";

    private final Hosts hosts;
    private final RecipeRun recipes;

    ApplicationHosts() throws IOException {
        hosts = Hosts.start(3);
        recipes = new RecipeRun(hosts);
    }

    /// Starts the peers.
    void start() throws Exception {
        for (Host host : hosts.all()) {
            var _ = Workplace.of(host);
        }
        hosts.forgetNames();
        for (Host host : servers()) {
            run(
                    host,
                    "ip address flush eth0; ip address add %s/32 dev eth0; ip address add %s/24 dev eth0"
                            .formatted(
                                    host.address().replace("10.213.77", "203.0.113"),
                                    host.address()));
        }
        hosts.host(2).dropFrom(laptop());
        List.of(4369, 4370).forEach(port -> hosts.host(1).dropPortFrom(laptop(), port));
        Workplace.of(laptop()).installClient();
        follow(
                "h1$ epmesh keys new mesh.pem",
                "h1$ scp mesh.pem h2:",
                "h1$ " + PEER,
                "h2$ " + PEER);
    }

    Hosts all() {
        return hosts;
    }

    List<Host> servers() {
        return hosts.all().subList(0, 2);
    }

    Host laptop() {
        return hosts.host(3);
    }

    /// Kills the nodes of the previous test, and removes their files.
    ///
    /// @param resolving whether each server's `/etc/hosts` lists the other server
    void reset(boolean resolving) throws IOException {
        for (Host host : hosts.all()) {
            killNodes(host);
            run(host, "ls -A | grep -vxE 'bin|data|log|mesh.pem' | xargs rm -rf");
            Files.setPosixFilePermissions(
                    write(host, ".erlang.cookie", "chaos"),
                    PosixFilePermissions.fromString("r--------"));
        }
        for (Host host : servers()) {
            StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
            for (Host known : resolving ? servers() : List.of(host)) {
                names.append(known.address() + " " + known + "\n");
            }
            hosts.write(host, "hosts", names.toString());
        }
        for (Host host : servers()) {
            eventually().untilAsserted(() -> assertThat(nodes(host)).isEmpty());
            if (!resolving) {
                awaitText(host, "data/hosts", "\\b" + (host.name().equals("h1") ? "h2" : "h1"));
            }
        }
    }

    /// Kills all Erlang VMs in the host's namespace. Only these tests start processes there.
    private void killNodes(Host host) throws IOException {
        run(host, "ip netns pids $(ip netns identify)")
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(it -> it.info().command().orElse("").endsWith("/beam.smp"))
                .forEach(ProcessHandle::destroyForcibly);
    }

    /// The nodes of the mesh that a server lists.
    static List<JsonNode> nodes(Host host) {
        return host.api("names?scope=mesh").findParents("node");
    }

    /// Runs `action` while the peer of a server is stopped.
    void withoutPeer(Host host, Action action) throws Exception {
        follow(host + "$ ^C");
        try {
            action.run();
        } finally {
            follow(host + "$ " + PEER);
        }
    }

    void follow(Recipe recipe) throws Exception {
        assertThat(recipe.steps()).isNotEmpty();
        recipes.follow(recipe);
    }

    /// Runs lines that are written like a code block of the manual.
    void follow(String... lines) throws Exception {
        follow(Recipe.parse("```\n" + String.join("\n", lines) + "\n```\n"));
    }

    /// Runs shell commands, which must succeed, and returns their output. `ERL_LIBS` is unset, so
    /// the commands find the Erlang client only if they give its path themselves.
    static String run(Host host, String commands) throws IOException {
        return Commands.run(Workplace.of(host).shell("set -e; unset ERL_LIBS\n" + commands))
                .orFail()
                .out();
    }

    /// Starts shell commands in the background, with their output in the file `output`.
    static void launch(Host host, String commands) throws IOException {
        run(host, "{\n%s\n} >output 2>&1 &".formatted(commands));
    }

    static Path write(Host host, String file, String text) throws IOException {
        Path path = host.directory().resolve(file);
        Files.createDirectories(path.resolveSibling(""));
        return Files.writeString(path, text);
    }

    /// Waits until a file has a match of this pattern.
    static void awaitText(Host host, String file, String pattern) {
        Path path = host.directory().resolve(file);
        eventually().untilAsserted(() -> assertThat(path).content().containsPattern(pattern));
    }

    /// Replaces `…` in a line of the manual with the directory of the compiled Erlang client.
    static String withClient(Host host, String line) throws IOException {
        return line.replace("…", Workplace.of(host).libraries().toString());
    }

    /// Creates a git repository with the Erlang client, and substitutes its URL for `REPOSITORY` in
    /// a line of the manual. The source tree itself might not be a clone, or might have uncommitted
    /// changes.
    static String withRepository(Host host, String line) throws IOException {
        run(
                host,
                """
                git init -q -b main repository && cd repository && mkdir erlang-client
                cp -R '%s/erlang-client/apps' erlang-client && git add .
                git -c user.name=test -c user.email=test@localhost commit -q -m client
                """
                        .formatted(Peer.ROOT));
        return line.replace("REPOSITORY", "file://" + host.directory().resolve("repository"));
    }

    /// Shell commands that select the release of Erlang and Elixir: the system's on `h1`, and the
    /// newest on `h2`.
    static String selectOtp(Host host) {
        return (host.name().equals("h1") ? TlsMesh.Otp.INSTALLED : TlsMesh.Otp.NEWEST).select;
    }

    @Override
    public void close() throws IOException {
        try (hosts) {
            hosts.keepLogs("ApplicationsTest");
        }
    }
}

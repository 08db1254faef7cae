package io.epmesh.chaos.manual;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.programs.CouchDb;
import io.epmesh.chaos.programs.RabbitMq;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs pages of the manual from the first command to the last. This covers the pages that start
/// with empty hosts, or with a peer on each host.
final class PagesTest {
    private static final String KEY =
            """
            ```
            h1$ epmesh keys new mesh.pem
            h1$ scp mesh.pem h2:
            h1$ scp mesh.pem h3:
            ```
            """;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Hosts hosts;

    @SuppressWarnings("NullAway.Init") // set before each test
    private RecipeRun run;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(3);
        for (Host host : hosts.all()) {
            var _ = Workplace.of(host);
        }
        run = new RecipeRun(hosts);
    }

    @AfterEach
    void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("PagesTest");
            hosts.close();
        }
    }

    @Test
    void tutorial() throws Exception {
        hosts.forgetNames();
        follow(Section.TUTORIAL.read());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readme(boolean hostsResolve) throws Exception {
        if (!hostsResolve) {
            hosts.forgetNames();
        }
        List<Recipe.Step> steps = Section.README.read().steps();
        follow(new Recipe(steps.subList(0, steps.size() - 1)));

        // RecipeRun would retry the ping, but it must succeed the first time that a reader types
        // it.
        Recipe.Step ping = steps.getLast();
        ErlangNode caller = run.node(ping.where());
        assertThat(ping.shown()).containsExactly(List.of("pong"));
        assertThat(caller.eval(ping.text())).isEqualTo("pong");
        assertThat(caller.eval("global:sync().")).isEqualTo("ok");

        // RecipeRun ignores extra output, so check here that there is none, such as a warning.
        Workplace here = Workplace.of(hosts.host(1));
        eventually()
                .untilAsserted(() -> {
                    Finished done = Commands.run(here.shell("epmesh names && epmesh env")).orFail();
                    assertThat(done.err()).isEmpty();
                    assertThat(done.out().lines())
                            .map(line -> line.split(" ", 2)[0])
                            .containsExactly("NODE", "a@h1", "db@h3", "export");
                });
    }

    @Test
    void readme_withoutTheRelaysJarAndModules() throws Exception {
        assumeTrue(System.getProperty("epmesh.launcher") == null, "a package has its own jars");
        Path app = hosts.host(1).directory().resolveSibling("app");
        Path modules = ErlangClient.install(Files.createDirectories(app.resolve("erlang")));
        String remove =
                """
                cp "$1"/*.jar "$2" && rm "$2"/epmesh-relay-*.jar && touch "$2/erlang.stamp"
                for file in "$3"/relay/*.erl "$3"/stream/*.erl; do
                    rm "$4/$(basename "$file" .erl).beam"
                done
                """;
        Path sources = Peer.ROOT.resolve("erlang-client/apps/epmesh/src");
        Commands.run("sh", "-ec", remove, "-", "" + Peer.APP, "" + app, "" + sources, "" + modules)
                .orFail();
        for (Host host : hosts.all()) {
            Workplace.of(host).useJars(app);
        }

        readme(false);

        assertThat(
                        run.node(Section.README.read().steps().getLast().where())
                                .eval("code:which(epmesh_route)."))
                .isEqualTo("non_existing");
    }

    @Test
    void mappings() throws Exception {
        startPeers("");
        hosts.host(2)
                .run(
                        "sh",
                        "-c",
                        "iptables -t raw -A PREROUTING ! -i lo -p tcp --dport 9000 -j DROP &&"
                                + " iptables -t nat -A PREROUTING -p tcp --dport 19000 -j REDIRECT"
                                + " --to-ports 9000")
                .orFail();
        follow(Section.FORWARDED_PORT.read());
        follow(Section.ADDING_A_MAPPING.read());
        follow(Section.HTTP_CHANGES.read());
    }

    @Test
    void rabbitMq3_findsItsCluster() throws Exception {
        RabbitMq.assumeInstalled();
        for (Host host : hosts.all()) {
            RabbitMq.install(host);
        }
        followInAnUntidyCloud(Section.RABBITMQ_DISCOVERY.read());
    }

    /// Runs a recipe in a badly configured cloud. As in Debian's images, each `/etc/hosts` lists
    /// only its own host. DNS has a reverse name for every address, the first name server is dead,
    /// and h3 is unreachable for the first 20 s.
    private void followInAnUntidyCloud(Recipe recipe) throws Exception {
        try (var dead = new ScriptedNameServer(hosts.host(2), 53, Behaviour.DEAD);
                var cloud = new ScriptedNameServer(hosts.host(2), 54, Behaviour.HEALTHY)) {
            for (Host host : hosts.all()) {
                hosts.write(host, "hosts", "127.0.0.1 localhost\n127.0.1.1 " + host + "\n");
                hosts.write(host, "resolv.conf", dead.line() + cloud.line() + "search corp.test\n");
            }
            hosts.cut(hosts.host(3), hosts.host(1));
            hosts.cut(hosts.host(3), hosts.host(2));
            startPeers("");
            CompletableFuture.delayedExecutor(20, TimeUnit.SECONDS).execute(hosts::heal);
            follow(recipe);
        } finally {
            for (Host host : hosts.all()) {
                if (Files.exists(RabbitMq.detachedLog(host))) {
                    System.out.println(host + ":\n" + Files.readString(RabbitMq.detachedLog(host)));
                }
            }
        }
    }

    @Test
    void rabbitMq4_findsItsCluster() throws Exception {
        for (Host host : hosts.all()) {
            RabbitMq.installVersion4(host);
        }
        followInAnUntidyCloud(
                new Recipe(
                        Section.RABBITMQ_DISCOVERY.read().steps().stream()
                                .map(it ->
                                        new Recipe.Step(
                                                it.kind(),
                                                it.where(),
                                                it.text().replace(".oldest", ""),
                                                it.shown()))
                                .toList()));
    }

    @Test
    void fromEpmd() throws Exception {
        follow(KEY);
        follow(Section.FROM_EPMD.read());
    }

    @Test
    void fromEpmdless() throws Exception {
        Workplace.of(hosts.host(1)).installClient();
        startPeers("");
        follow(Section.FROM_EPMDLESS.read());
    }

    @Test
    @Timed
    void fromEpmdpxy() throws Exception {
        Workplace.of(hosts.host(1)).installClient();
        follow(Section.FROM_EPMDPXY.read());
    }

    @Test
    void couchDb() throws Exception {
        CouchDb.assumeInstalled();
        for (Host host : hosts.all()) {
            CouchDb.install(host);
        }
        startPeers("");
        follow(Section.COUCHDB.read());
    }

    /// None of the nodes has a relayed connection (a cable), so `cut`, `slow` and `partition`
    /// report that they had no effect yet, and exit with 1.
    @Test
    @Timed
    void cuts() throws Exception {
        startPeers("--relay module");
        follow(
                """
                ```
                h1$ erl -sname a
                h1$ erl -sname b
                h2$ erl -sname c
                h3$ erl -sname d
                h1$ epmesh names
                NODE…
                a@h1…
                b@h1…
                c@h2…
                d@h3…
                ```
                """);
        Workplace here = Workplace.of(hosts.host(1));
        List<String> commands = commands("docs/partitions.md", "Cuts");
        assertThat(commands).hasSize(10);
        for (String command : commands) {
            Finished done = Commands.run(here.shell(command));
            boolean isOrder = command.matches("epmesh (cut|slow|partition) .*");
            assertThat(done.exit()).as("%s", done).isEqualTo(isOrder ? 1 : 0);
            assertThat(done.out().contains(" nothing yet: ")).as("%s", done).isEqualTo(isOrder);
            assertThat(done.out().contains("no cable: ")).as("%s", done).isEqualTo(isOrder);
            // A peer warns if another one has not answered it within a second.
            assertThat(done.err().lines())
                    .as("%s", done)
                    .filteredOn(line -> !line.startsWith("(stall: "))
                    .allMatch(line -> !Timing.DECIDES && line.contains("warning: this peer"));
        }
    }

    /// A peer accepts an operator file created with the command from `docs/security.md`.
    @Test
    void operatorFile() throws Exception {
        Workplace here = Workplace.of(hosts.host(1));
        String command =
                commands("docs/security.md", "Who may write")
                        .getFirst()
                        .replace("/etc/epmesh/operator", "operator");
        Commands.run(here.shell(command)).orFail();
        follow(
                """
                ```
                h1$ epmesh start --operator-file operator
                h1$ epmesh add-node d@h9 192.0.2.1:9001 --operator-file operator
                added d@h9 at 192.0.2.1:9001
                ```
                """);
        String other = "(umask 077; echo 0123456789abcdef >other); EPMESH_OPERATOR_FILE=other ";
        assertThat(Commands.run(here.shell(other + "epmesh remove-node d@h9")).exit()).isEqualTo(1);
        Commands.run(here.shell("epmesh remove-node d@h9")).orFail();
    }

    /// @param options of each peer
    private void startPeers(String options) throws Exception {
        follow(
                KEY
                        + """
                        ```
                        h1$ epmesh start --key-file mesh.pem %1$s
                        h2$ epmesh start --key-file mesh.pem --join 10.0.0.1 %1$s
                        h3$ epmesh start --key-file mesh.pem --join 10.0.0.1 %1$s
                        ```
                        """
                                .formatted(options));
    }

    /// The lines of a section's code block, without their comments.
    private static List<String> commands(String page, String heading) throws IOException {
        String text = Files.readString(Peer.ROOT.resolve(page));
        String section = text.substring(text.indexOf("## " + heading + "\n"));
        String block = section.split("(?m)^```$", -1)[1];
        return block.lines()
                .map(line -> line.replaceFirst("\\s+#.*", ""))
                .filter(line -> !line.isBlank())
                .toList();
    }

    private void follow(String text) throws Exception {
        follow(Recipe.parse(text));
    }

    private void follow(Recipe recipe) throws Exception {
        assertThat(recipe.steps()).isNotEmpty();
        run.follow(recipe);
    }
}

package io.epmesh.chaos.applications;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.programs.SshForward;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests each cell of the table in `applications.md`: every application in every integration mode.
/// Except in the mode "as epmd", a host's `/etc/hosts` lists no other host. `-Depmesh.cells=REGEX`
/// selects cells by `ROW, COLUMN`.
final class ApplicationsTest {
    private static final Set<IntegrationMode> NONE = Set.of();

    /// A command that starts a child node with the application's `ERL_AFLAGS`. It uses the system's
    /// `erl`, because a release's own `erl` may lack a boot file.
    private static final String CHILD =
            """
            env -i HOME=$HOME ERL_AFLAGS=\\"$ERL_AFLAGS\\" PATH=/usr/local/bin:/usr/bin:/bin \
            erl -sname child -noinput -eval 'erlang:display({init:get_argument(proto_dist), \
            erl_epmd:port_please(child, localhost)}), halt().'\
            """;

    private static final List<Row> ROWS =
            List.of(
                    new Row(
                            "`erl`",
                            false,
                            Set.of(IntegrationMode.values()),
                            (_, mode) -> new Applications.Erl(mode)),
                    new Row(
                            "`-S mix`",
                            false,
                            Set.of(IntegrationMode.TLS, IntegrationMode.CLIENT),
                            (_, mode) -> new Applications.Mix(mode)),
                    new Row(
                            "a mix release with discovery",
                            true,
                            Set.of(IntegrationMode.EPMD, IntegrationMode.ENV),
                            Applications.MixRelease::new),
                    new Row(
                            "a rebar3 release",
                            false,
                            NONE,
                            (_, mode) -> new Applications.Rebar3Release(mode)),
                    new Row(
                            "RabbitMQ 3 with discovery",
                            true,
                            NONE,
                            (on, mode) -> new Applications.Broker(3, on, mode)),
                    new Row(
                            "RabbitMQ 4 with discovery",
                            true,
                            NONE,
                            (on, mode) -> new Applications.Broker(4, on, mode)),
                    new Row(
                            "ejabberd",
                            false,
                            NONE,
                            (_, mode) -> new Applications.ChatServer(mode)));

    @TempDir private static Path sshFiles;
    private static @Nullable ApplicationHosts shared;
    private static boolean isForwarding;

    /// @param discovers whether its nodes find each other by the peer's DNS
    /// @param quick the cells that run without `--long`
    record Row(
            String heading,
            boolean discovers,
            Set<IntegrationMode> quick,
            BiFunction<ApplicationHosts, IntegrationMode, Application> application) {}

    record Cell(Row row, IntegrationMode mode) {
        /// The expected text of this cell in the manual. DNS discovery needs the resolver settings
        /// from `epmesh env`, which a node gets neither in epmd mode nor from the Erlang client.
        String text() {
            return switch (mode) {
                case EPMD -> row.discovers() ? "no discovery" : "yes";
                case CLIENT -> row.discovers() ? "with `env`" : "yes";
                case ENV, TLS, ENV_TLS, FORWARDED -> "yes";
            };
        }

        @Override
        public String toString() {
            return (row.heading() + ", " + mode.heading).replace("`", "");
        }
    }

    @AfterAll
    static void stop() throws IOException {
        if (shared != null) {
            shared.close();
        }
    }

    @Test
    void manualTable_listsExactlyTheTestedCombinations() throws IOException {
        List<String> expected = new ArrayList<>();
        expected.add(
                line("application", Stream.of(IntegrationMode.values()).map(mode -> mode.heading)));
        for (Row row : ROWS) {
            expected.add(
                    line(
                            row.heading(),
                            Stream.of(IntegrationMode.values())
                                    .map(mode -> new Cell(row, mode).text())));
        }

        assertThat(
                        Files.readAllLines(Peer.ROOT.resolve(Application.PAGE)).stream()
                                .dropWhile(line -> !line.startsWith("| application |"))
                                .takeWhile(line -> line.startsWith("|"))
                                .filter(line -> !line.startsWith("|-"))
                                .map(line -> line.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")))
                .containsExactlyElementsOf(expected);
    }

    private static String line(String heading, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| " + heading + " | ", " |"));
    }

    /// The selected cells, column by column. This order rarely changes `/etc/hosts`, and a peer
    /// takes seconds to notice each such change.
    private static Stream<Cell> cells() {
        String selected = ".*(%s).*".formatted(System.getProperty("epmesh.cells", ""));
        return Stream.of(IntegrationMode.values())
                .flatMap(mode -> ROWS.stream().map(row -> new Cell(row, mode)))
                .filter(cell -> cell.toString().matches(selected));
    }

    static Stream<Cell> quickCells() {
        return cells().filter(cell -> cell.row().quick().contains(cell.mode()));
    }

    static Stream<Cell> slowCells() {
        return cells().filter(cell -> !cell.row().quick().contains(cell.mode()));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("quickCells")
    void quickCell_works(Cell cell) throws Exception {
        run(cell);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("slowCells")
    @Tag("long")
    void slowCell_works(Cell cell) throws Exception {
        run(cell);
    }

    private static void run(Cell cell) throws Exception {
        if (shared == null) {
            TlsMesh.assumePossible();
            shared = new ApplicationHosts();
            shared.start();
        }
        ApplicationHosts hosts = shared;
        long start = System.nanoTime();
        try {
            hosts.reset(cell.mode() == IntegrationMode.EPMD);
            Application application = cell.row().application().apply(hosts, cell.mode());
            if (cell.mode() == IntegrationMode.FORWARDED) {
                reachFromLaptop(hosts, application);
            } else {
                formCluster(hosts, application, cell.mode());
            }
        } catch (AssertionError | ConditionTimeoutException failed) {
            throw new AssertionError(cell + ": " + failed.getMessage(), failed);
        }
        System.out.printf("%s: works, %.0f s%n", cell, (System.nanoTime() - start) / 1e9);
    }

    private static void formCluster(
            ApplicationHosts hosts, Application application, IntegrationMode mode)
            throws Exception {
        Host first = hosts.servers().getFirst();
        Host second = hosts.servers().getLast();
        for (Host host : hosts.servers()) {
            application.install(host);
        }
        Optional<Recipe> section =
                mode == IntegrationMode.EPMD ? application.asEpmd() : Optional.empty();
        if (section.isPresent()) {
            hosts.follow(section.get());
            return;
        }
        for (Host host : hosts.servers()) {
            application.start(host);
        }
        application.checkCluster(second);

        String one = application.node(first);
        String other = application.node(second);
        try (ErlangNode visitor =
                visitor(first, Applications.shell(first, mode), one, Applications.flags(mode))) {
            assertThat(visitor.eval(call(one, "node_info", "'%s', address".formatted(other))))
                    .endsWith(mode.isTls() ? ",tls,inet}}" : ",tcp,inet}}");
            assertThat(visitor.eval(call(one, "epmd_module", "")))
                    .isEqualTo(mode == IntegrationMode.CLIENT ? "epmesh_epmd" : "erl_epmd");
            if (mode.isTls()) {
                assertThat(visitor.eval("rpc:call('%s', os, cmd, [\"%s\"]).".formatted(one, CHILD)))
                        .as("the protocol and the port of a node that the application starts")
                        .containsAnyOf("inet_tls", "noport");
            }
        }
        awaitVerified(first, one, other);
        for (Host host : hosts.servers()) {
            if (application.stop(host)) {
                eventually()
                        .untilAsserted(() ->
                                assertThat(ApplicationHosts.nodes(first))
                                        .noneMatch(it ->
                                                it.path("node")
                                                        .asString()
                                                        .equals(application.node(host))));
            }
        }
    }

    /// The laptop forwards a port to `h1`, and the application runs on `h2`.
    private static void reachFromLaptop(ApplicationHosts hosts, Application application)
            throws Exception {
        Host gateway = hosts.servers().getFirst();
        Host server = hosts.servers().getLast();
        if (!isForwarding) {
            SshForward.assumePossible();
            Files.setPosixFilePermissions(sshFiles, PosixFilePermissions.fromString("rwx--x--x"));
            Process _ = SshForward.serve(hosts.all(), hosts.laptop(), gateway, sshFiles).open();
            isForwarding = true;
        }
        application.install(server);
        application.start(server);
        String node = application.node(server);
        awaitVerified(gateway, node);

        String page = "docs/remote-access.md";
        String via = Recipe.quote(page, "export EPMESH_VIA=" + SshForward.VIA + "\n");
        String flags =
                Recipe.quote(
                        page, "-dist_listen false " + Applications.flags(IntegrationMode.CLIENT));
        try (ErlangNode visitor = visitor(hosts.laptop(), via, node, flags)) {
            assertThat(visitor.eval("rpc:call('%s', inet, gethostname, []).".formatted(node)))
                    .isEqualTo("{ok,\"h2\"}");
        }
    }

    /// Starts a hidden node with the kind of name that `target` has.
    private static ErlangNode visitor(Host host, String shell, String target, String flags)
            throws Exception {
        String name = target.contains(".") ? "-name visitor@127.0.0.1" : "-sname visitor";
        ErlangNode node =
                ErlangNode.shell(
                        Workplace.of(host),
                        "%sexec erl -hidden %s %s %s"
                                .formatted(shell, name, flags, ErlangNode.SETUP_TIME),
                        "visitor");
        node.awaitStart();
        return node;
    }

    private static String call(String node, String function, String arguments) {
        return "rpc:call('%s', net_kernel, %s, [%s]).".formatted(node, function, arguments);
    }

    private static void awaitVerified(Host host, String... nodes) {
        eventually()
                .untilAsserted(() ->
                        assertThat(ApplicationHosts.nodes(host))
                                .filteredOn(it -> it.path("hostIs").asString().equals("verified"))
                                .extracting(it -> it.path("node").asString())
                                .contains(nodes));
    }
}

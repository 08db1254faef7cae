package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.DEAD;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.EMPTY;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.HEALTHY;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.REFUSED;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.SERVFAIL;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.SLOW;
import static io.epmesh.chaos.programs.ScriptedNameServer.Behaviour.WILDCARD;
import static java.util.Collections.frequency;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.RecipeRun;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that `epmesh env` does not disturb name resolution. Apart from the mesh's own names, a
/// node must get the same results as without it, and send no more DNS queries. The only exceptions
/// are those in the manual.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // the fields are set before all tests
final class ResolverPromiseTest {
    private static final Path NEWEST = Peer.ROOT.resolve("target/otp/newest/bin/erl");
    private static final Path OTP_23 = Peer.ROOT.resolve("target/otp/bullseye");
    private static final String FAILURE = "^(=> inet_res.*) \\{(error|raises),.*";

    private Hosts hosts;
    private Workplace here;
    private final List<ScriptedNameServer> servers = new ArrayList<>();

    /// The lookup results of every VM run so far. Each run puts its index into the names that it
    /// queries, so that it cannot get an answer that the peer cached in an earlier test.
    private final List<CompletableFuture<List<String>>> runs = new ArrayList<>();

    /// What `resolv.conf` says, and how its servers behave.
    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    enum Scene {
        NO_SERVER(""),
        NO_SEARCH_LIST("", HEALTHY),
        SEARCH_LIST("search other.test corp.test", HEALTHY),
        EMPTY_ANSWERS("search corp.test", EMPTY),
        WILDCARD_DOMAIN("search corp.test", WILDCARD),
        SLOW_SERVER("search corp.test", SLOW),
        DEAD_FIRST_SERVER("search corp.test", DEAD, HEALTHY),
        DEAD_SERVER("search corp.test", DEAD),
        FAILING_SERVER("search corp.test", SERVFAIL),
        REFUSING_SERVER("search corp.test", REFUSED);

        private final String search;
        private final List<Behaviour> servers;

        Scene(String search, Behaviour... servers) {
            this.search = search;
            this.servers = List.of(servers);
        }

        boolean hasFaults() {
            return servers.stream().anyMatch(List.of(SLOW, DEAD, SERVFAIL, REFUSED)::contains);
        }

        /// The timeout of Erlang's resolver. If a server answers, the timeout is long, so that a
        /// busy machine causes no retries. With faulty servers, the timing run uses Erlang's
        /// default, under which a node retries slow queries.
        int erlangMillis() {
            if (this == DEAD_SERVER) {
                return 600;
            }
            return hasFaults() && Timing.DECIDES ? 2_000 : 60_000;
        }

        int systemSeconds() {
            return servers.contains(DEAD) ? 2 : 30;
        }
    }

    @BeforeAll
    void start() throws Exception {
        hosts = Hosts.start(2);
        hosts.forgetNames();
        here = Workplace.of(hosts.host(1));
        servers.add(new ScriptedNameServer(hosts.host(2), 53, HEALTHY));
        servers.add(new ScriptedNameServer(hosts.host(2), 54, HEALTHY));
        new RecipeRun(hosts)
                .follow(
                        Recipe.parse(
                                """
                                ```
                                h1$ epmesh start --insecure-gossip --gossip-address 10.0.0.1
                                h1$ epmesh add-node c@mapped 10.0.0.2:9100
                                ```
                                """));
    }

    @AfterAll
    void close() throws IOException {
        servers.forEach(ScriptedNameServer::close);
        if (hosts != null) {
            hosts.close();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DEAD_FIRST_SERVER")
    @Timed
    void lookups_giveTheSameResults_withNoMoreQueries(Scene scene) throws Exception {
        compare(scene);
    }

    /// This needs an idle machine, because the same short timeout must expire for the dead server
    /// but not for the healthy server.
    @Test
    @Tag("timing")
    void lookups_withADeadFirstServer_giveTheSameResults() throws Exception {
        compare(Scene.DEAD_FIRST_SERVER);
    }

    private void compare(Scene scene) throws Exception {
        String variable = enter(scene);
        List<String> releases = releases();
        int first = runs.size();
        for (String erl : releases) {
            runs.add(lookUp(scene, runs.size(), erl));
            runs.add(lookUp(scene, runs.size(), variable + erl));
        }
        for (int without = first; without < runs.size(); without += 2) {
            String erl = releases.get((without - first) / 2);
            int with = without + 1;
            assertThat(comparable(runs.get(with).join(), scene, erl))
                    .as(erl)
                    .hasSizeGreaterThan(20)
                    .isEqualTo(comparable(runs.get(without).join(), scene, erl));
            assertThat(queries(with, 1)).as("inet of " + erl).isEqualTo(queries(without, 1));
            List<String> plain = queries(without, 2);
            assertThat(plain.isEmpty()).isEqualTo(scene == Scene.NO_SERVER);
            if (scene.hasFaults()) { // the peer and the node may each ask a server
                long oneMore = plain.stream().distinct().count() * scene.servers.size();
                assertThat(queries(with, 2)).as(erl).isSubsetOf(plain);
                // The peer reuses a query's outcome for a retry only within a few seconds, which a
                // busy machine may exceed.
                if (Timing.DECIDES || scene != Scene.DEAD_SERVER) {
                    assertThat(queries(with, 2))
                            .hasSizeLessThanOrEqualTo(plain.size() + (int) oneMore);
                }
            } else { // fewer are allowed: the peer may answer a repeated query from the first
                assertThat(queries(with, 2))
                        .as("inet_res of " + erl)
                        .containsAll(plain)
                        .allMatch(it -> frequency(queries(with, 2), it) <= frequency(plain, it));
            }
        }
    }

    /// A node that has no domain reads `resolv.conf` again, which resets its lookup methods.
    @Test
    void distributionStartedLate_getsTheSameLongName_andResolvesMeshHosts() throws Exception {
        servers.getFirst().behave(HEALTHY);
        hosts.write(hosts.host(1), "resolv.conf", servers.getFirst().line() + "domain corp.test\n");
        String program =
                " -noinput -start_epmd false -eval '{ok, _} = net_kernel:start([late, longnames]),"
                        + " io:format(\"~p ~p\", [node(), element(1, inet:getaddr(mapped, inet))]),"
                        + " halt().'";
        assertThat(run("erl" + program)).isEqualTo("'late@h1.corp.test' error");
        eventually()
                .untilAsserted(() ->
                        assertThat(run(run("epmesh env") + "erl" + program))
                                .isEqualTo("'late@h1.corp.test' ok"));
    }

    /// The other tests leave out the newest OTP if it is missing, so this one must fail then.
    @Test
    void newestOtpRelease_isInstalled() {
        assertThat(NEWEST).as("OTP 29, which bin/verify --all fetches").isExecutable();
        String release = "io:put_chars(erlang:system_info(otp_release)), halt().";
        assertThat(run(NEWEST + " -noinput -eval '" + release + "'")).isGreaterThanOrEqualTo("29");
    }

    /// Configures the name servers and `resolv.conf`, and returns the shell code from `epmesh env`.
    private String enter(Scene scene) throws IOException {
        StringBuilder conf = new StringBuilder(scene.search + "\n");
        conf.append("options attempts:1 timeout:" + scene.systemSeconds() + "\n");
        for (int i = 0; i < servers.size(); i++) {
            boolean isUsed = i < scene.servers.size();
            servers.get(i).behave(isUsed ? scene.servers.get(i) : HEALTHY);
            conf.append(isUsed ? servers.get(i).line() : "");
        }
        hosts.write(hosts.host(1), "resolv.conf", conf.toString());
        return run("epmesh env");
    }

    /// The commands that start the releases at hand. OTP 23 runs in its own root directory.
    private static List<String> releases() {
        List<String> releases = new ArrayList<>(List.of("erl"));
        if (Files.exists(NEWEST)) {
            releases.add("" + NEWEST);
        }
        if (Files.isDirectory(OTP_23)) {
            releases.add(
                    """
                    touch %1$s/etc/resolv.conf
                    for it in /tmp /etc/resolv.conf /etc/nsswitch.conf; do mount -B $it %1$s$it; done
                    sh %1$s/erl\
                    """
                            .formatted(OTP_23));
        }
        return releases;
    }

    private CompletableFuture<List<String>> lookUp(Scene scene, int run, String erl)
            throws IOException {
        ProcessBuilder shell =
                here.shell(erl + " +S 1 -noinput -kernel gethost_poolsize 16 -eval \"$PROGRAM\"");
        shell.environment()
                .put(
                        "PROGRAM",
                        Files.readString(Path.of("src/test/resources/lookups.eval"))
                                .replace("TIMEOUT", "" + scene.erlangMillis())
                                .replace("WHOLE", "" + !scene.hasFaults())
                                .replace("RUN", "" + run));
        return CompletableFuture.supplyAsync(
                () ->
                        Commands.run(shell)
                                .orFail()
                                .out()
                                .replace("mark" + run, "mark")
                                .lines()
                                .toList(),
                Thread.ofPlatform().daemon()::start);
    }

    /// Removes the reason from `inet_res` failures in the two cases in which it may differ. Without
    /// a name server, OTP 29 does not check whether a name is malformed. Before OTP 24.1, a node
    /// cannot fall back to another server after the peer on loopback has answered.
    private static List<String> comparable(List<String> results, Scene scene, String erl) {
        boolean reasonsDiffer =
                scene == Scene.NO_SERVER
                        ? erl.equals("" + NEWEST)
                        : scene.hasFaults() && erl.contains("" + OTP_23);
        return results.stream()
                .map(it -> reasonsDiffer ? it.replaceFirst(FAILURE, "$1 fails") : it)
                .toList();
    }

    /// The queries that the name servers received from a run. The part of each name that identifies
    /// the run is replaced by `*`, so that runs can be compared.
    ///
    /// @param method 1 for `inet`, 2 for `inet_res`
    private List<String> queries(int run, int method) {
        List<String> marks =
                List.of(
                        "mark%d-%d".formatted(run, method),
                        ".%d.%d.10.in-addr".formatted(method, 100 + run),
                        ".%d.%x.%x.a.".formatted(method, run % 16, run / 16));
        return servers.stream()
                .flatMap(server -> server.queries().stream())
                .flatMap(query ->
                        marks.stream()
                                .filter(query::contains)
                                .map(mark -> query.replace(mark, "*")))
                .sorted()
                .toList();
    }

    private String run(String command) {
        return Commands.run(here.shell(command)).orFail().out();
    }
}

package io.epmesh.chaos.manual;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.programs.ScriptedNameServer;
import io.epmesh.chaos.programs.ScriptedNameServer.Behaviour;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// What the manual promises to nodes on a host that runs no peer. No host is in DNS.
@ParameterizedClass
@MethodSource("releases")
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class WithoutAPeerTest {
    private static final Path NEWEST = Peer.ROOT.resolve("target/otp/newest/bin/erl");

    private final boolean isNewest;
    private Hosts hosts;
    private RecipeRun run;

    WithoutAPeerTest(String release) {
        isNewest = release.equals("newest");
    }

    static Stream<String> releases() {
        return LongRun.IS_ON ? Stream.of("installed", "newest") : Stream.of("installed");
    }

    @BeforeEach
    void start() throws Exception {
        assumeTrue(!isNewest || Files.exists(NEWEST), "OTP 29: fetched by bin/verify --all");
        hosts = Hosts.start(3);
        hosts.forgetNames();
        for (Host host : hosts.all()) {
            Workplace workplace = Workplace.of(host);
            if (isNewest) {
                workplace.install("erl", "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(NEWEST));
            }
        }
        run = new RecipeRun(hosts);
    }

    @AfterEach
    void close() throws Exception {
        if (hosts != null) {
            hosts.keepLogs("WithoutAPeerTest");
            hosts.close();
        }
    }

    @Test
    void mappedNode_firstHidden_thenAFullMember() throws Exception {
        follow(
                """
                h1$ epmesh keys new mesh.pem
                h1$ scp mesh.pem h2:
                h1$ epmesh start --key-file mesh.pem
                h2$ epmesh start --key-file mesh.pem --join 10.0.0.1
                """);
        run.follow(Section.ADDING_A_MAPPING.read());
        assertThat(run.node("app").eval("{global:sync(), nodes(hidden)}."))
                .isEqualTo("{ok,[db@h3]}");
        run.node("app").kill();
        run.node("db").kill();
        assertThat(output(2, "epmesh doctor")).contains("db@h3 does not answer");

        Recipe recipe = Section.MEMBER_WITHOUT_A_PEER.read();
        run.follow(recipe);
        assertThat(output(2, "epmesh doctor"))
                .doesNotContain("runs alone", "db@h3 does not answer");
        shareANameAndATable();

        run.node("db").kill();
        eventually().until(() -> run.node("a").eval("nodes().").equals("[b@h2]"));
        assertThat(
                        run.node("a")
                                .eval(
                                        "mnesia:transaction(fun() -> mnesia:write({t, k, late}) end)."))
                .isEqualTo("{atomic,ok}");
        run.follow(
                new Recipe(recipe.steps().stream().filter(it -> it.where().equals("h3")).toList()));
        ErlangNode db = run.node("db");
        assertThat(
                        db.eval(
                                "mnesia:start(), mnesia:wait_for_tables([t], infinity), mnesia:dirty_read(t, k)."))
                .isEqualTo("[{t,k,late}]");
        eventually().until(() -> db.eval("epmesh_name_status:belongs().").equals("true"));
        assertThat(db.logged()).noneMatch(line -> line.contains("does not let this node"));

        output(2, "epmesh add-node --member db@h3 %s:9101".formatted(hosts.host(3).address()));
        eventually()
                .untilAsserted(() ->
                        assertThat(db.logged()).anyMatch(it -> it.contains("leads to port 9101")));
        assertThat(db.eval("epmesh_name_status:belongs().")).isEqualTo("false");
        output(2, "epmesh remove-node db@h3");
        eventually()
                .untilAsserted(() ->
                        assertThat(db.logged())
                                .anyMatch(it -> it.contains("does not let this node")));
        eventually().until(() -> output(2, "epmesh doctor").contains("runs alone"));
    }

    private void shareANameAndATable() throws Exception {
        ErlangNode db = run.node("db");
        assertThat(db.eval("global:sync(), global:register_name(store, self()).")).isEqualTo("yes");
        for (String other : List.of("a", "b")) {
            assertThat(run.node(other).eval("global:sync(), node(global:whereis_name(store))."))
                    .isEqualTo("db@h3");
        }
        assertThat(
                        db.eval(
                                "All = [node() | nodes()], ok = mnesia:create_schema(All),"
                                        + " rpc:multicall(mnesia, start, []),"
                                        + " Made = mnesia:create_table(t,"
                                        + " [{disc_copies, All}]),"
                                        + " {Made, mnesia:sync_log()}."))
                .isEqualTo("{{atomic,ok},ok}");
    }

    @Test
    void envInALoginProfile_followsDnsChanges_andFindsAPeerStartedLater() throws Exception {
        try (var former = new ScriptedNameServer(hosts.host(2), 53, Behaviour.REFUSED);
                var current = new ScriptedNameServer(hosts.host(2), 54, Behaviour.HEALTHY)) {
            hosts.write(hosts.host(1), "resolv.conf", former.line() + "search former.test\n");
            follow("h1$ eval \"$(epmesh env --client)\"\n");
            hosts.write(hosts.host(1), "resolv.conf", current.line() + "search corp.test\n");
            follow("h1$ rm -rf .cache\nh1$ erl\nh1$ erl -sname a -start_epmd false\n");
            for (ErlangNode node : List.of(run.node("1"), run.node("a"))) {
                assertThat(node.eval("inet_db:set_timeout(60000), inet_res:getbyname(\"www\", a)."))
                        .contains("{10,9,9,9}");
                assertThat(node.eval("inet_res:getbyname(\"no.test\", a)."))
                        .isEqualTo("{error,nxdomain}");
            }
            assertThat(run.node("1").logged()).isEmpty();

            follow(
                    """
                    h1$ epmesh start
                    h1$ epmesh add-node c@far 10.0.0.3:9100
                    a> element(1, inet:getaddr(far, inet)).
                    ok
                    a> length(inet_res:lookup("a.epmesh.internal", in, a)).
                    1
                    """);
        }
    }

    private void follow(String lines) throws Exception {
        run.follow(Recipe.parse("```\n" + lines + "```\n"));
    }

    private String output(int host, String command) {
        return Commands.run(new Workplace(hosts.host(host)).shell(command)).out();
    }
}

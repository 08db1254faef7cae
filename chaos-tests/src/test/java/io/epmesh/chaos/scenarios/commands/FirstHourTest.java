package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Makes the mistakes of a new user, does what the program then says, and expects `pong`.
///
/// h1 and h2 have a peer each, without a relay. h3 has no epmd, and is in the hosts file.
@SuppressWarnings("NullAway.Init")
final class FirstHourTest {
    private static final String LINE_TO_PASTE = "(?m)after: (eval .*)$";

    private static Hosts hosts;
    private static Host here;

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(3);
        here = hosts.host(1);
        for (Host host : hosts.all()) {
            hosts.write(host, "resolv.conf", "nameserver 127.0.0.1\n");
            var _ = Workplace.of(host);
        }
        String key = here.directory().resolve("mesh.pem").toString();
        here.epmesh("keys", "new", key).orFail();
        Peer first = Peer.withKey(here, Path.of(key), List.of(here));
        Peer.withKey(
                        hosts.host(2),
                        Path.of(key),
                        List.of(here),
                        "host-name = h2,unlisted," + hosts.host(2).address())
                .awaitHttp();
        first.awaitHttp();
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.keepLogs("FirstHourTest");
            hosts.close();
        }
    }

    @Test
    void nodeWithoutEpmd_onAHostThatResolves() throws Exception {
        try (ErlangNode _ = node(3, "true", "-sname db@h3 -start_epmd false -erl_epmd_port 9100")) {
            String add = find("'(epmesh add-node .*?)'", run("epmesh doctor db@h3").out());
            String paste =
                    find(LINE_TO_PASTE, run(add.replace("HOST:PORT", "h3:9100")).orFail().out());
            assertThat(run("epmesh doctor db@h3").out()).endsWith(paste + "\n");
            assertPong(paste, "-sname a1@h1", "db@h3");
            run(paste + " && epmesh doctor db@h3").orFail();
        }
    }

    @Test
    void doctor_envNotSet_endsWithTheCommandThatFixesIt() throws Exception {
        try (ErlangNode _ = node(2, "true", "-sname b@unlisted")) {
            eventually().untilAsserted(() -> Mesh.checkState(here, "b@unlisted", "up"));
            String name = find("Did you mean '(.*?)'", run("epmesh lookup b").err());
            String last = run("epmesh doctor " + name).out().lines().toList().getLast();
            assertPong(find(LINE_TO_PASTE, last), "-sname a2@h1", name);
        }
    }

    @Test
    void nodeWithALoopbackName_onAnotherHost() throws Exception {
        String wanted = "store@" + hosts.host(2).address();
        String flags;
        try (ErlangNode _ = node(2, "true", "-name store@127.0.0.1")) {
            flags = find("restart it with '(.*?)'", run("epmesh doctor " + wanted).out());
        }
        try (ErlangNode _ = node(2, "true", flags)) {
            assertPong("true", "-name a3@" + here.address(), wanted);
        }
    }

    @Test
    void forwardedConnection_isCutWithoutARelay_andFixedAsDoctorSays() throws Exception {
        String added =
                run("epmesh add-node c@far %s:9101".formatted(hosts.host(3).address()))
                        .orFail()
                        .out();
        String forward = find("(?m)instead: (eval .*)$", added);
        try (ErlangNode _ = node(3, "true", "-sname c@far -start_epmd false -erl_epmd_port 9101");
                ErlangNode caller = node(1, forward, "-sname a4@h1")) {
            eventually().until(() -> caller.reaches("c@far"));
            assertThat(run("epmesh cut a4@h1 c@far --reset --for ever").out())
                    .startsWith("cut 1 pair");
            eventually().until(() -> !caller.reaches("c@far"));
            assertThat(run("epmesh status").out())
                    .contains("closed at once between a4@h1 and c@far", "http://127.0.0.1:4371/");
            run(find("'(epmesh fix .*?)'", run("epmesh doctor c@far").out())).orFailUnlessLate();
            eventually().until(() -> caller.reaches("c@far"));
        }
    }

    private static void assertPong(String before, String flags, String target) throws Exception {
        try (ErlangNode caller = node(1, before, flags)) {
            eventually().until(() -> caller.reaches(target));
        }
    }

    /// @param flags begin with the flag for the node's name
    private static ErlangNode node(int host, String before, String flags) throws Exception {
        String line =
                "%s && exec erl %s -connect_all false %s"
                        .formatted(before, flags, ErlangNode.SETUP_TIME);
        ErlangNode node =
                ErlangNode.shell(new Workplace(hosts.host(host)), line, flags.split(" ", -1)[1]);
        node.awaitStart();
        return node;
    }

    private static Finished run(String line) {
        return Commands.run(new Workplace(here).shell(line));
    }

    private static String find(String pattern, String output) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertThat(found.find()).as("%s in %s", pattern, output).isTrue();
        return found.group(1);
    }
}

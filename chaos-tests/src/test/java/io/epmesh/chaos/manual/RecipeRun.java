package io.epmesh.chaos.manual;

import static io.epmesh.chaos.hosts.Polling.awaitExit;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Ticks;
import io.epmesh.chaos.hosts.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Executes the steps of a [Recipe] on test hosts, using the real programs.
public final class RecipeRun {

    /// Matches ANSI escape sequences for text styles, such as bold headings.
    private static final String STYLE = "\u001b\\[[0-9;]*m";

    private static final Pattern ENDPOINT = Pattern.compile("([0-9.]+):([0-9]+)");

    /// A port that the system has chosen.
    private static final String CHOSEN_PORT = "[3-6][0-9]{4}";

    private static final String TIME = "[0-9-]{10}T[0-9:]{8}Z";

    /// Matches a command that starts a peer. The peer stays in the foreground, so the test must not
    /// wait for the command to exit.
    private static final Pattern PEER = Pattern.compile("(.* )?(bin/)?epmesh (start|takeover).*");

    /// Identifies the command for JGroups' router, which also stays in the foreground. The manual
    /// gives it with the paths of the Debian package.
    private static final String ROUTER = " org.jgroups.stack.GossipRouter ";

    private static final Pattern NODE = Pattern.compile("([A-Z_]+=\\S+ )*erl( .*)?");
    private static final Pattern EVAL = Pattern.compile("eval \"\\$\\((.*)\\)\"( && (erl .*))?");
    private static final Pattern NAME = Pattern.compile("-s?name ([^@ ]+)");
    private static final String SHORT_TICKS = "net_ticktime 4";

    /// Matches commands that select processes by name. Recipes must not use them: test hosts share
    /// the machine's process table, so such a command could kill unrelated processes.
    private static final Pattern BY_NAME = Pattern.compile(".*\\b(pkill|killall|pgrep|pidof)\\b.*");

    private final Hosts hosts;
    private final Map<String, ErlangNode> nodes = new HashMap<>();
    private final Map<Host, Process> peers = new HashMap<>();

    /// The nodes that a page starts with a short `net_ticktime`; see [Ticks].
    private final List<ErlangNode> ticking = new ArrayList<>();

    /// What `eval` and `export` have exported on each host, as shell code.
    private final Map<Host, String> exported = new HashMap<>();

    /// The part of that from `export`, which a later `eval` sees and keeps.
    private final Map<Host, String> variables = new HashMap<>();

    /// Each of the hosts must have a [Workplace].
    public RecipeRun(Hosts hosts) {
        this.hosts = hosts;
    }

    /// Performs all steps. A step with expected output is retried until that output appears.
    public void follow(Recipe recipe) throws Exception {
        for (Recipe.Step step : recipe.steps()) {
            System.out.println(step);
            switch (step.kind()) {
                case FILE -> write(step);
                case COMMAND, EXPRESSION -> {
                    if (step.shown().isEmpty()) {
                        var _ = perform(step);
                    } else {
                        eventually()
                                .untilAsserted(() -> {
                                    passTicks();
                                    check(step);
                                });
                    }
                }
            }
        }
    }

    /// The node most recently started with this short name. An unnamed node is found under `1`.
    ErlangNode node(String name) {
        return requireNonNull(nodes.get(name), name);
    }

    /// Sends SIGKILL to the peer that a recipe has started on a host, and waits for its end.
    public void killPeer(Host host) {
        host.kill(requireNonNull(peers.get(host)));
    }

    private void passTicks() throws Exception {
        ticking.removeIf(node -> !node.process().isAlive());
        if (!ticking.isEmpty()) {
            List<Host> served =
                    peers.keySet().stream()
                            .filter(host -> requireNonNull(peers.get(host)).isAlive())
                            .toList();
            Ticks.passWhereStalled(served, ticking);
        }
    }

    private void check(Recipe.Step step) throws Exception {
        List<String> said =
                perform(step)
                        .replaceAll(STYLE, "")
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty())
                        .toList();
        String whole = String.join("\n", said) + "\n";
        assertThat(step.shown())
                .allSatisfy(part -> assertThat(whole).as("%s", step).containsPattern(lines(part)));
    }

    /// Consecutive whole lines, with `…` for anything and any space between words.
    private static Pattern lines(List<String> part) {
        return Pattern.compile(
                part.stream()
                        .map(line ->
                                Arrays.stream(line.split("…", -1))
                                        .map(RecipeRun::words)
                                        .collect(Collectors.joining(".*", "^", "$\n")))
                        .collect(Collectors.joining()),
                Pattern.MULTILINE);
    }

    private static String words(String text) {
        return Arrays.stream(text.split("\\s+", -1))
                .map(RecipeRun::word)
                .collect(Collectors.joining("\\s+"));
    }

    /// Turns a word of expected output into a regular expression. The manual shows values from a
    /// sample run, so addresses are translated, and any ephemeral port or timestamp matches.
    private static String word(String word) {
        Matcher endpoint = ENDPOINT.matcher(word);
        if (endpoint.matches()) {
            String host = endpoint.group(1).replace("10.0.0.", "10.213.77.");
            return Pattern.quote(host + ":") + word(endpoint.group(2));
        }
        for (String varying : List.of(CHOSEN_PORT, TIME)) {
            if (word.matches(varying)) {
                return varying;
            }
        }
        return word.isEmpty() ? "" : Pattern.quote(word);
    }

    private void write(Recipe.Step step) throws Exception {
        for (Host host : hosts.all()) {
            Path file = host.directory().resolve(step.where());
            Files.createDirectories(file.resolveSibling(""));
            Files.writeString(file, step.text());
        }
    }

    private String perform(Recipe.Step step) throws Exception {
        if (step.kind() == Recipe.Kind.EXPRESSION) {
            ErlangNode node = there(nodes.get(step.where()), step);
            String value = node.eval(step.text());
            assertThat(value).as("%s", step).doesNotStartWith("{'EXIT',");
            return value;
        }
        assertThat(step.text()).doesNotMatch(BY_NAME);
        Host host = host(step.where());
        if (step.text().equals("^C")) {
            Process peer = there(peers.get(host), step);
            host.signal("TERM", peer);
            awaitExit(peer);
            return "";
        }
        Matcher eval = EVAL.matcher(step.text());
        if (eval.matches()) {
            String before = variables.getOrDefault(host, "");
            exported.put(
                    host,
                    before
                            + Commands.run(Workplace.of(host).shell(before + eval.group(1)))
                                    .orFail()
                                    .out());
            if (eval.group(3) != null) {
                start(host, exported.get(host) + eval.group(3));
            }
            return "";
        }
        if (step.text().startsWith("export ")) {
            variables.merge(host, withAddresses(step.text()) + "\n", String::concat);
            exported.merge(host, withAddresses(step.text()) + "\n", String::concat);
            return "";
        }
        String command = exported.getOrDefault(host, "") + withAddresses(step.text());
        if (NODE.matcher(step.text()).matches()) {
            start(host, command);
            return "";
        }
        if (PEER.matcher(step.text()).matches()) {
            peers.put(host, serve(host, command, " is up: "));
            return "";
        }
        if (command.contains(ROUTER)) {
            String built =
                    command.replace("/usr/lib/epmesh/lib/runtime", System.getProperty("java.home"))
                            .replace("/usr/lib/epmesh/lib/app", "" + Peer.APP);
            var _ = serve(host, built, " listening on ");
            return "";
        }
        return Commands.run(Workplace.of(host).shell(command)).orFailUnlessLate().out();
    }

    /// Pages say 10.0.0.N for the address of host N.
    private String withAddresses(String command) {
        return Pattern.compile("10\\.0\\.0\\.(\\d)")
                .matcher(command)
                .replaceAll(it -> {
                    Host host = host("h" + it.group(1));
                    return command.startsWith("scp ") ? host.name() : host.address();
                });
    }

    private void start(Host host, String command) throws Exception {
        Matcher name = NAME.matcher(command);
        String withTicks = command.replace(SHORT_TICKS, "net_ticktime " + Ticks.SHORT);
        ErlangNode node =
                ErlangNode.shell(Workplace.of(host), withTicks, name.find() ? name.group(1) : "1");
        node.awaitStart();
        if (command.contains(SHORT_TICKS)) {
            ticking.add(node);
        }
        nodes.put(node.name(), node);
    }

    /// Starts a server, and waits until it logs `ready`.
    private static Process serve(Host host, String command, String ready) throws Exception {
        Path log = host.directory().resolve("log");
        long before = Files.exists(log) ? Files.readString(log).length() : 0;
        Process process =
                Workplace.of(host)
                        .shell(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        eventually()
                .untilAsserted(() -> {
                    String said = Files.readString(log).substring((int) before);
                    assertThat(process.isAlive()).as("%s: %s", command, said).isTrue();
                    assertThat(said).contains(ready);
                });
        return process;
    }

    private static <T> T there(@Nullable T found, Recipe.Step step) {
        if (found == null) {
            throw new AssertionError("nothing there: " + step);
        }
        return found;
    }

    private Host host(String name) {
        List<Host> found = new ArrayList<>(hosts.all());
        found.removeIf(each -> !each.name().equals(name));
        assertThat(found).as(name).hasSize(1);
        return found.getFirst();
    }
}

package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Mixes the peers, commands and Erlang clients of the previous release with those of this build.
/// Host h1 begins with the previous release, and h2 with this build. Each has a node of both.
///
/// Both builds report the same version until the next release is numbered, so the test tells them
/// apart by the paths of their files.
@Tag("long")
final class PreviousReleaseTest {
    private enum Build {
        PREVIOUS,
        CURRENT
    }

    private record Cable(ErlangNode caller, ErlangNode target) {}

    /// The commands of a build, on a host.
    private record Operator(Build build, Host host) {
        Finished run(String... arguments) {
            return build == Build.CURRENT
                    ? host.epmesh(arguments)
                    : host.run(
                            Stream.concat(
                                            Stream.of(
                                                    "env",
                                                    "EPMESH_OPERATOR_FILE=" + token(host),
                                                    launcher(build)),
                                            Stream.of(arguments))
                                    .toArray(String[]::new));
        }

        JsonNode json(String command) {
            return run(command, "--format=json").orFail().json();
        }
    }

    private final List<Cable> cables = new ArrayList<>();

    @Test
    void mixedMesh_servesBothBuilds_throughAnUpgradeAndBack() throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host h1 = hosts.host(1);
            Host h2 = hosts.host(2);
            Peer first = start(Build.PREVIOUS, h1);
            Peer second = start(Build.CURRENT, h2);
            Peer third = start(Build.PREVIOUS, hosts.host(3));
            awaitAgreement(3, h1, h2);
            third.kill();
            startNodes(h1, h2);

            for (Build build : Build.values()) {
                use(new Operator(build, h2), new Operator(Build.PREVIOUS, h1));
            }
            use(new Operator(Build.PREVIOUS, h1), new Operator(Build.CURRENT, h2));
            // COMPAT(0.10.0): its peer accepts only the token itself, which is no longer sent.
            assertThat(h1.epmesh("fix", "--all").err()).contains("Upgrade the peer");
            assertThat(new Operator(Build.CURRENT, h1).json("mappings").findValuesAsString("node"))
                    .hasSize(2);
            assertThat(cables.getFirst().caller().eval("epmesh:fix_cables().")).contains("version");
            for (Cable cable : cables.subList(1, cables.size())) {
                useClient(cable.caller(), h1, h2);
            }
            awaitAgreement(2, h1, h2);

            String id = peerId(h1);
            List<String> connections = connections();
            first.stop();
            first = start(Build.CURRENT, h1);
            awaitAgreement(2, h1, h2);
            assertThat(peerId(h1)).isEqualTo(id);
            assertThat(connections()).as("connections after the upgrade").isEqualTo(connections);
            use(new Operator(Build.CURRENT, h1), new Operator(Build.PREVIOUS, h2));
            useClient(cables.getFirst().caller(), h1, h2);

            goBack(first, h1, second, h2);
            assertThat(peerId(h1)).isEqualTo(id);
        }
    }

    /// Changes the mesh through one peer, and checks the result through the other.
    private void use(Operator writer, Operator reader) throws Exception {
        System.out.printf("%s writes, and %s reads%n", writer, reader);
        connect();
        limitsBandwidth(writer, reader);
        cuts(writer, reader);
        imports(writer, reader);
        previewsForget(writer);
        connect();
    }

    private void limitsBandwidth(Operator writer, Operator reader) throws Exception {
        addRule(writer, "slow", "--bandwidth=100kB/s");
        awaitRules(reader, "bytesPerSecond", "100000", "100000");
        for (Cable cable : cables) {
            String millis =
                    cable.caller()
                            .eval(
                                    """
                                    {Time, 200000} = timer:tc(rpc, call, ['%s', erlang, byte_size, \
                                    [<<0:200000/unit:8>>]]), Time div 1000.\
                                    """
                                            .formatted(cable.target().fullName()));
            assertThat(Long.parseLong(millis)).as("200 kB over %s", cable).isGreaterThan(1_500);
        }
        fix(reader, writer);
    }

    private void cuts(Operator writer, Operator reader) throws Exception {
        addRule(writer, "cut", "--reset");
        awaitRules(reader, "effect", "reset", "reset");
        for (Cable cable : cables) {
            eventually().until(() -> cable.caller().eval("nodes().").equals("[]"));
            assertThat(cable.caller().reaches(cable.target().fullName())).as("%s", cable).isFalse();
        }
        fix(reader, writer);
    }

    /// The command fails if it warns of a relay that cannot follow the rule.
    private static void addRule(Operator writer, String command, String flag) {
        Finished added = writer.run(command, "h1", "h2", flag, "--for=ever").orFailUnlessLate();
        assertThat(added.out()).contains("rule: ");
    }

    private static void fix(Operator fixer, Operator observer) {
        fixer.run("fix", "--all").orFailUnlessLate();
        awaitRules(observer, "effect");
    }

    /// Waits until a field has these values in the rules, which have one for each direction.
    private static void awaitRules(Operator reader, String field, String... values) {
        eventually()
                .untilAsserted(() ->
                        assertThat(reader.json("cables").required("cuts").findValuesAsString(field))
                                .containsExactly(values));
    }

    /// Replaces the mappings of the last call.
    private void imports(Operator writer, Operator reader) throws Exception {
        String name = writer.build() + writer.host().name();
        Path file =
                Files.writeString(
                        writer.host().directory().resolve("mappings.txt"),
                        "%1$s1@far 10.213.77.9:9001\n%1$s2@far 10.213.77.9:9002\n".formatted(name));
        writer.run("mappings", "import", "--prune=*", file.toString()).orFail();

        eventually()
                .untilAsserted(() ->
                        assertThat(reader.json("mappings").findValuesAsString("node"))
                                .containsExactly(name + "1@far", name + "2@far"));
        String port = "{ok, #{port := Port}} = epmesh:lookup('%s2@far'), Port.".formatted(name);
        for (Cable cable : cables) {
            eventually().until(() -> cable.caller().eval(port).equals("9002"));
        }
    }

    private static void previewsForget(Operator operator) {
        eventually()
                .untilAsserted(() ->
                        assertThat(operator.run("forget", "--orphaned", "--dry-run").orFail().out())
                                .startsWith("would forget h3 (")
                                .hasLineCount(1));
        assertThat(operator.run("forget", "--orphaned", "--older-than=1h", "--dry-run").out())
                .contains("no peer to forget");
        assertThat(operator.json("peers").findValuesAsString("state"))
                .containsExactlyInAnyOrder("up", "up", "orphaned");
    }

    /// A client offers some functions only if its peer announces them.
    private static void useClient(ErlangNode node, Host... hosts) throws Exception {
        assertThat(node.eval("epmesh:slow_cables(h1, h2, #{bandwidth => 5000})."))
                .startsWith("{ok,");
        for (Host host : hosts) {
            awaitRules(new Operator(Build.CURRENT, host), "bytesPerSecond", "5000", "5000");
        }
        assertThat(node.eval("epmesh:fix_cables().")).isEqualTo("ok");
        for (Host host : hosts) {
            awaitRules(new Operator(Build.CURRENT, host), "effect");
        }
    }

    /// Both peers stop, so that the previous release can have the data only from its own disk.
    private void goBack(Peer first, Host h1, Peer second, Host h2) throws Exception {
        Operator current = new Operator(Build.CURRENT, h1);
        Operator previous = new Operator(Build.PREVIOUS, h1);
        addRule(current, "slow", "--bandwidth=1MB/s");
        JsonNode mappings = previous.json("mappings");
        assertThat(mappings.findValuesAsString("node")).hasSize(2);
        second.stop();
        first.stop();

        start(Build.PREVIOUS, h1);
        assertThat(previous.json("mappings")).isEqualTo(mappings);
        awaitRules(previous, "bytesPerSecond", "1000000", "1000000");
        assertThat(previous.run("peers").orFail().out()).contains(" h2 ");

        start(Build.PREVIOUS, h2);
        awaitAgreement(2, h1, h2);
        connect();
    }

    private static Peer start(Build build, Host host) throws IOException {
        String settings = "join = h1,h2\nrelay = all\ngossip-address = " + host.address();
        Files.writeString(token(host), "0123456789abcdef");
        Files.setPosixFilePermissions(token(host), PosixFilePermissions.fromString("rw-------"));
        Peer peer =
                Peer.startWith(
                        launcher(build), host, settings + "\noperator-file = " + token(host));
        peer.awaitEpmd();
        assertThat(peer.commandLine().contains(previousPackage() + "/lib/app"))
                .as("whether this is the previous release: %s", peer.commandLine())
                .isEqualTo(build == Build.PREVIOUS);
        return peer;
    }

    private static Path token(Host host) {
        return host.directory().resolve("token");
    }

    /// Each build calls each build, and each host's relay carries calls in both directions.
    private void startNodes(Host h1, Host h2) throws Exception {
        ErlangNode a = node(Build.CURRENT, h1, "a", 9101);
        ErlangNode b = node(Build.PREVIOUS, h1, "b", 9102);
        ErlangNode c = node(Build.PREVIOUS, h2, "c", 9101);
        ErlangNode d = node(Build.CURRENT, h2, "d", 9102);
        cables.addAll(List.of(new Cable(a, c), new Cable(b, d), new Cable(c, b), new Cable(d, a)));
    }

    private static ErlangNode node(Build build, Host host, String name, int port) throws Exception {
        Path ebin =
                build == Build.PREVIOUS
                        ? previousPackage().resolve("lib/erlang/epmesh/ebin")
                        : ErlangClient.install(host.directory().resolve(name));
        String[] flags = {
            "-pa",
            "" + ebin,
            "-epmd_module",
            "epmesh_epmd",
            "-connect_all",
            "false",
            "-epmesh",
            "operator_file",
            "\"" + token(host) + "\""
        };
        ErlangNode node = ErlangNode.start(host, name, port, flags);
        assertThat(node.eval("lists:prefix(\"%s\", code:which(epmesh)).".formatted(ebin)))
                .isEqualTo("true");
        return node;
    }

    private void connect() {
        for (Cable cable : cables) {
            eventually().until(() -> cable.caller().reaches(cable.target().fullName()));
        }
    }

    /// The controllers of the nodes' connections, which change if a node connects again.
    private List<String> connections() throws Exception {
        connect();
        List<String> controllers = new ArrayList<>();
        for (Cable cable : cables) {
            controllers.add(cable.caller().eval("lists:sort(erlang:system_info(dist_ctrl))."));
        }
        return controllers;
    }

    private static void awaitAgreement(int peers, Host... hosts) {
        for (Host host : hosts) {
            for (Build build : Build.values()) {
                eventually()
                        .untilAsserted(() ->
                                assertThat(new Operator(build, host).run("status").orFail().out())
                                        .containsPattern("hosts +%d of 3 up".formatted(peers))
                                        .contains("\nconverged")
                                        .doesNotContain("PROBLEM"));
            }
        }
    }

    private static String peerId(Host host) {
        return new Operator(Build.CURRENT, host).json("version").required("peer").asString();
    }

    private static String launcher(Build build) {
        return build == Build.PREVIOUS ? previousPackage() + "/bin/epmesh" : Peer.LAUNCHER;
    }

    private static Path previousPackage() {
        String directory = System.getenv("OLDER_PACKAGE");
        return Path.of(requireNonNull(directory, "set OLDER_PACKAGE to the unpacked release"));
    }
}

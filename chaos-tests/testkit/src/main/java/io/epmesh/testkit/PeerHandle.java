package io.epmesh.testkit;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reads and changes the whole mesh through one peer. Thread-safe.
///
/// A side is written as for `epmesh cut`: node names, patterns and hosts, separated by commas.
/// Methods throw [IllegalArgumentException] for a malformed argument, and [IllegalStateException]
/// if the peer refuses or does not answer. Both carry the command's explanation.
public final class PeerHandle {
    private static final Logger LOG = System.getLogger(PeerHandle.class.getName());
    private static final int EXIT_NO = 1;
    private static final int EXIT_USAGE = 2;

    /// A manually added entry that maps a node name to an address and a port.
    ///
    /// @param node the node's full name
    public record Mapping(String node, String address, int port) {}

    private final Launcher launcher;

    /// Creates a handle that runs commands with `launcher`. Use this for a peer outside an
    /// [EpmeshContainer].
    public PeerHandle(Launcher launcher) {
        this.launcher = launcher;
    }

    /// The full names of all nodes, registered or mapped.
    public List<String> names() {
        return list("names").stream().map(it -> it.get("node").getAsString()).toList();
    }

    public List<Mapping> mappings() {
        return list("mappings").stream()
                .map(it ->
                        new Mapping(
                                it.get("node").getAsString(),
                                it.get("address").getAsString(),
                                it.get("port").getAsInt()))
                .toList();
    }

    /// Adds or replaces a mapping.
    ///
    /// @param host a name or an address; IPv6 without brackets
    public void addNode(String node, String host, int port) {
        String place = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        output("add-node", operand(node), operand(place));
    }

    /// Removes a mapping, if there is one.
    public void removeNode(String node) {
        output("remove-node", operand(node));
    }

    /// Cuts open and future connections between two sides.
    public Cut cut(String left, String right, Cut.Option... options) {
        return addRule("cut", List.of(left, right), flags(options));
    }

    /// Cuts the connections between all listed nodes that share no group. It replaces the last
    /// partition of these nodes. Unlisted nodes keep their connections.
    ///
    /// @param groups each is written like a side
    public Cut partition(List<String> groups, Cut.Option... options) {
        return addRule("partition", groups, flags(options));
    }

    /// Delays the data between two sides in each direction, by whole milliseconds.
    public Cut slow(String left, String right, Duration latency, Duration jitter) {
        return slow(left, right, latency, jitter, List.of());
    }

    /// Delays all connections within a group, or with `*` those of all nodes.
    public Cut slow(String group, Duration latency, Duration jitter) {
        return slow(group, group, latency, jitter);
    }

    /// Limits the bandwidth of each connection between two sides in each direction, and delays
    /// their data. Both times may be zero.
    public Cut slow(
            String left, String right, Duration latency, Duration jitter, long bytesPerSecond) {
        String rate = BigDecimal.valueOf(bytesPerSecond, 3).toPlainString() + "kB/s";
        return slow(left, right, latency, jitter, List.of("--bandwidth=" + rate));
    }

    /// Limits and delays all connections within a group, or with `*` those of all nodes.
    public Cut slow(String group, Duration latency, Duration jitter, long bytesPerSecond) {
        return slow(group, group, latency, jitter, bytesPerSecond);
    }

    private Cut slow(
            String left, String right, Duration latency, Duration jitter, List<String> more) {
        List<String> flags = new ArrayList<>(more);
        flags.add("--latency=" + latency.toMillis() + "ms");
        flags.add("--jitter=" + jitter.toMillis() + "ms");
        return addRule("slow", List.of(left, right), flags);
    }

    /// The rules in force, and the connections through the relays.
    public Cables cables() {
        return CableJson.cables(answer(List.of("cables", "--format=json"), "cables"));
    }

    /// Removes the rules between two sides, and between subsets of those sides. Logs any broader
    /// rules that still apply.
    public void fix(String left, String right) {
        JsonObject answer = parse(output("fix", operand(left), operand(right), "--format=json"));
        if (answer.has("remaining") && !answer.getAsJsonArray("remaining").isEmpty()) {
            LOG.log(Level.INFO, "wider rules remain after the fix: {0}", answer.get("remaining"));
        }
    }

    public void fixAll() {
        output("fix", "--all");
    }

    /// Runs a command that creates a rule without an expiry time.
    private Cut addRule(String command, List<String> sides, List<String> flags) {
        List<String> arguments = new ArrayList<>(List.of(command));
        sides.forEach(it -> arguments.add(operand(it)));
        arguments.addAll(List.of("--for=ever", "--format=json"));
        arguments.addAll(flags);
        JsonObject answer = answer(arguments, "remarks");
        Runnable fix =
                () -> CableJson.ruleId(answer).ifPresent(id -> output("fix", "--rule=" + id));
        Cut cut = new Cut(answer, fix);
        if (!cut.missed().isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "{0} {1} missed some connections: {2}",
                    command,
                    String.join(" ", sides),
                    answer.get("remarks"));
        }
        return cut;
    }

    /// Runs a command and parses its JSON output. Exit code 1 is accepted if the output contains
    /// `field`, because commands also use that code for a result with warnings or unreachable
    /// peers.
    private JsonObject answer(List<String> arguments, String field) {
        Launcher.Result result = run(arguments);
        boolean isPartial =
                result.exitCode() == EXIT_NO && result.out().contains("\"" + field + "\":");
        if (result.exitCode() != 0 && !isPartial) {
            throw failure(arguments, result);
        }
        return parse(result.out());
    }

    private static List<String> flags(Cut.Option... options) {
        return List.of(options).stream().map(it -> it.flag).toList();
    }

    private static String operand(String text) {
        if (text.startsWith("-")) {
            throw new IllegalArgumentException(text + " (expected: a node or a host, not a flag)");
        }
        return text;
    }

    private List<JsonObject> list(String command) {
        return CableJson.objects(parse(output(command, "--format=json")), command);
    }

    private static JsonObject parse(String json) {
        return JsonParser.parseString(json).getAsJsonObject();
    }

    private String output(String... arguments) {
        Launcher.Result result = run(List.of(arguments));
        if (result.exitCode() != 0) {
            throw failure(List.of(arguments), result);
        }
        return result.out();
    }

    private Launcher.Result run(List<String> arguments) {
        try {
            Launcher.Result result = launcher.run(arguments);
            result.err()
                    .lines()
                    .filter(line -> line.startsWith("epmesh: warning: "))
                    .forEach(line -> LOG.log(Level.WARNING, line));
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run epmesh " + arguments, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during epmesh " + arguments, e);
        }
    }

    private static RuntimeException failure(List<String> arguments, Launcher.Result result) {
        String text =
                "epmesh %s: exit code %d: %s"
                        .formatted(
                                String.join(" ", arguments),
                                result.exitCode(),
                                (result.err() + result.out()).strip());
        return result.exitCode() == EXIT_USAGE
                ? new IllegalArgumentException(text)
                : new IllegalStateException(text);
    }
}

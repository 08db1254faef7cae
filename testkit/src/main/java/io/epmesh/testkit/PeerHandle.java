package io.epmesh.testkit;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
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

    /// Where a mapping leads.
    ///
    /// @param node the full name
    public record Mapping(String node, String address, int port) {}

    private final Launcher launcher;

    /// For a peer that runs elsewhere than in an [EpmeshContainer].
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
        return order("cut", left, right, List.of(options).stream().map(it -> it.flag).toList());
    }

    /// Delays the data between two sides in each direction, by whole milliseconds.
    public Cut slow(String left, String right, Duration latency, Duration jitter) {
        return order(
                "slow",
                left,
                right,
                List.of(
                        "--latency=" + latency.toMillis() + "ms",
                        "--jitter=" + jitter.toMillis() + "ms"));
    }

    /// Undoes the cuts and delays between two sides, also those between parts of them.
    public void fix(String left, String right) {
        output("fix", operand(left), operand(right));
    }

    public void fixAll() {
        output("fix", "--all");
    }

    private Cut order(String command, String left, String right, List<String> flags) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                command,
                                operand(left),
                                operand(right),
                                "--for=ever",
                                "--format=json"));
        arguments.addAll(flags);
        Launcher.Result result = run(arguments);
        // An order with remarks is stored, though the command exits with "no".
        boolean hasRemarks = result.exitCode() == EXIT_NO && result.out().contains("\"remarks\":");
        if (result.exitCode() != 0 && !hasRemarks) {
            throw failure(arguments, result);
        }
        List<String> remarks =
                objects(result.out(), "remarks").stream().map(JsonObject::toString).toList();
        if (!remarks.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "{0} {1} {2} missed some connections: {3}",
                    command,
                    left,
                    right,
                    remarks);
        }
        return new Cut(remarks, () -> fix(left, right));
    }

    private static String operand(String text) {
        if (text.startsWith("-")) {
            throw new IllegalArgumentException(text + " (expected: a node or a host, not a flag)");
        }
        return text;
    }

    private List<JsonObject> list(String command) {
        return objects(output(command, "--format=json"), command);
    }

    private static List<JsonObject> objects(String json, String field) {
        JsonObject answer = JsonParser.parseString(json).getAsJsonObject();
        return answer.getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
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
            return launcher.run(arguments);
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

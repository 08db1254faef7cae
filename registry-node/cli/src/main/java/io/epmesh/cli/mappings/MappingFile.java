package io.epmesh.cli.mappings;

import io.epmesh.api.json.StrictJson;
import io.epmesh.cli.command.UsageException;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;

/// The mappings in a file, its errors, and the rows that are not mappings. The file is the JSON of
/// `mappings --format json`, or a [MappingList].
record MappingFile(List<Row> rows, List<Diagnostic> errors, List<Diagnostic> skipped) {
    /// Reading stops after more errors than these, which fill a screen.
    static final int MAX_ERRORS = 20;

    private static final int MAX_ENTRY_LENGTH = 1 << 20;

    /// Matches the start of JSON. A bracket followed by a letter is excluded, because a list may
    /// start with a section such as `[brokers]`.
    private static final Pattern JSON_START = Pattern.compile("\\s*+(\\{|\\[(?!\\s*+\\p{L}))");

    /// Matches a JSON field name. A file without any may be a secret token that happens to start
    /// with a bracket, so errors must not quote it.
    private static final Pattern JSON_FIELD = Pattern.compile("\"\\w++\"\\s*+:");

    private static final Set<String> USED =
            Set.of(
                    "node",
                    "host",
                    "given",
                    "address",
                    "port",
                    "override",
                    "member",
                    "when",
                    "writer",
                    "target.address",
                    "target.host",
                    "target.peer",
                    "target.loopback",
                    "target.second");
    private static final Set<String> IGNORED = Set.of("name", "conflicts");

    /// @param position see [Diagnostic]
    /// @param writer the host on which an exported mapping was added
    record Row(String position, MappingRequest request, Optional<String> writer, Detail detail) {
        Row with(MappingRequest other) {
            return new Row(position, other, writer, detail);
        }
    }

    /// How much a row says about its mapping.
    enum Detail {
        FULL,
        /// Only the address and port, as in the dashboard's CSV, which lacks the original host
        /// argument, `override` and `member`.
        ENDPOINT
    }

    /// @param position `LINE`, or `LINE:COLUMN` in JSON, which may be one long line
    record Diagnostic(String position, String text) {}

    static MappingFile parse(String text) {
        MappingFile file = new MappingFile(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        if (JSON_START.matcher(text).lookingAt()) {
            file.readJson(text);
            if (!JSON_FIELD.matcher(text).find()) {
                file.hideContent("JSON as from 'epmesh mappings --format json'");
            }
        } else {
            new MappingList(text, file).read();
        }
        return file;
    }

    /// Whether the file has more mappings than a mesh can hold. The rest of it is not read.
    boolean isTooLong() {
        return rows.size() > Limits.MAPPINGS;
    }

    /// Whether the file will be refused, whatever the rest of it has.
    boolean isRefused() {
        return isTooLong() || errors.size() > MAX_ERRORS;
    }

    /// Reads one row, and records its error if it has one.
    void attempt(String position, Runnable reading) {
        try {
            reading.run();
        } catch (IllegalArgumentException | UsageException e) {
            errors.add(new Diagnostic(position, String.valueOf(e.getMessage())));
        }
    }

    /// If no row is valid, replaces the errors with one that does not quote the file. The user may
    /// have passed a secret file by accident.
    void hideContent(String expected) {
        if (rows.isEmpty() && !errors.isEmpty()) {
            String position = errors.getFirst().position();
            errors.clear();
            errors.add(
                    new Diagnostic(
                            position,
                            "not a mapping. The text is not shown, since it may be a secret (expected: %s)"
                                    .formatted(expected)));
        }
    }

    /// Reads an object with a `mappings` array, or a bare array as `jq` prints it. The entries are
    /// read one at a time, because the values of the largest export would not fit into the heap.
    private void readJson(String text) {
        JsonParser json = StrictJson.READER.createParser(text);
        try (json) {
            boolean isWrapped = json.nextToken() == JsonToken.START_OBJECT;
            if (isWrapped) {
                if ("warning".equals(json.nextName())) { // from a peer's HTTP interface
                    json.nextToken();
                    json.skipChildren().nextToken();
                }
                expect(json, "mappings".equals(json.currentName()));
                expect(json, json.nextToken() == JsonToken.START_ARRAY);
            }
            while (json.nextToken() != JsonToken.END_ARRAY) {
                expect(json, json.hasToken(JsonToken.START_OBJECT));
                String start = position(json.currentTokenLocation());
                Map<String, String> fields = new HashMap<>();
                flatten("", StrictJson.READER.mapFrom(entry(json, text)), fields);
                attempt(start, () -> rows.add(ofFields(start, fields)));
                if (isRefused()) {
                    return;
                }
            }
            expect(json, !isWrapped || json.nextToken() == JsonToken.END_OBJECT);
            expect(json, json.nextToken() == null);
        } catch (JacksonException e) {
            // Jackson's details in parentheses describe the parser, not the file.
            String reason = e.getOriginalMessage().replaceFirst("(?s) \\(.*", "");
            errors.add(
                    new Diagnostic(
                            position(
                                    Objects.requireNonNullElse(
                                            e.getLocation(), json.currentLocation())),
                            reason + " (expected: JSON as from 'epmesh mappings --format json')"));
        }
    }

    /// The text of the object that begins here. Its size is checked before it takes any memory.
    private static String entry(JsonParser json, String text) {
        int start = (int) json.currentLocation().getCharOffset() - 1;
        int end = (int) json.skipChildren().currentLocation().getCharOffset();
        if (end - start > MAX_ENTRY_LENGTH) {
            throw new StreamReadException(json, "an entry of more than 1 MiB ends here");
        }
        return text.substring(start, end);
    }

    /// Adds an object's values to `fields` as text, and those of its `target` with a prefix.
    private static void flatten(String prefix, Map<?, ?> object, Map<String, String> fields) {
        object.forEach((key, value) -> {
            String name = prefix + key;
            if (name.equals("target") && value instanceof Map<?, ?> target) {
                flatten("target.", target, fields);
            } else if (value != null && !IGNORED.contains(name)) {
                fields.put(name, value instanceof Map || value instanceof List ? "" : "" + value);
            }
        });
    }

    private static Row ofFields(String position, Map<String, String> fields) {
        if (fields.containsKey("target")) {
            throw new IllegalArgumentException(
                    "target: '%s' (expected: an object)".formatted(fields.get("target")));
        }
        for (String name : fields.keySet()) {
            if (!USED.contains(name)) {
                throw new IllegalArgumentException(
                        "field: '%s' (expected: one of %s)".formatted(name, new TreeSet<>(USED)));
            }
        }
        FullName node = FullName.parse(fields.getOrDefault("node", ""));
        Optional<String> address = Optional.ofNullable(fields.get("address"));
        // An exported entry has an `address`. Its target host is in `given`, and its `host` only
        // repeats the name's host part. In an entry without `address`, `host` is the target host.
        String host = fields.getOrDefault("given", address.isEmpty() ? fields.get("host") : null);
        String port = checked("port", fields.getOrDefault("port", ""), "[0-9]{1,9}", "1..65535");
        MappingRequest request =
                new MappingRequest(
                        node,
                        new MappingValue(
                                Optional.ofNullable(host),
                                Integer.parseInt(port),
                                flag(fields, "override", false),
                                // An export of 0.10.0 or older has mappings that admitted their
                                // addresses.
                                flag(fields, "member", fields.containsKey("when"))),
                        address,
                        target(fields));
        return new Row(
                position,
                unlessEdited(request),
                Optional.ofNullable(fields.get("writer")),
                Detail.FULL);
    }

    private static boolean flag(Map<String, String> fields, String name, boolean byDefault) {
        String text = fields.getOrDefault(name, String.valueOf(byDefault));
        return Boolean.parseBoolean(checked(name, text, "true|false", "true or false"));
    }

    private static Optional<MappingTarget> target(Map<String, String> fields) {
        if (fields.keySet().stream().noneMatch(it -> it.startsWith("target."))) {
            return Optional.empty();
        }
        Optional<PeerId> peer = Optional.ofNullable(fields.get("target.peer")).map(PeerId::parse);
        Optional<String> loopback = Optional.ofNullable(fields.get("target.loopback"));
        Optional<String> second = Optional.ofNullable(fields.get("target.second"));
        Optional<FollowedHost> follows =
                Optional.ofNullable(fields.get("target.host"))
                        .map(name -> new FollowedHost(name, peer, loopback, second));
        return Optional.of(new MappingTarget(fields.getOrDefault("target.address", ""), follows));
    }

    /// Drops the request's exported target if it does not match the address. The user has then
    /// edited the address, and the edit must win.
    private static MappingRequest unlessEdited(MappingRequest it) {
        Optional<String> loopback =
                it.target().flatMap(MappingTarget::follows).flatMap(FollowedHost::loopback);
        boolean fits =
                it.address().equals(it.target().map(MappingTarget::address))
                        || (loopback.isPresent() && it.address().equals(loopback));
        return fits ? it : new MappingRequest(it.node(), it.value(), it.address());
    }

    private static String checked(String field, String value, String pattern, String expected) {
        if (!value.matches(pattern)) {
            throw new IllegalArgumentException(
                    "%s: '%s' (expected: %s)".formatted(field, value, expected));
        }
        return value;
    }

    private static void expect(JsonParser json, boolean holds) {
        if (!holds) {
            throw new StreamReadException(json, "unexpected '%s'".formatted(json.getString()));
        }
    }

    private static String position(TokenStreamLocation location) {
        return location.getLineNr() + ":" + location.getColumnNr();
    }
}

package io.epmesh.api.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Staleness;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.watch.NameUpdate;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Defines the JSON of the HTTP interface and of `--format json`. Each method writes one value in
/// UTF-8 and leaves the stream open.
public final class MeshJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().build().disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

    private MeshJson() {}

    /// Writes `{"names":[…]}`.
    public static void names(OutputStream out, List<NodeEntry> names) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            list(json, "names", names, MeshJson::node);
        }
    }

    public static void node(OutputStream out, NodeEntry node) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            node(json, node);
        }
    }

    public static void mapping(OutputStream out, MappingEntry mapping) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            mapping(json, mapping);
        }
    }

    /// Writes `{"peers":[…]}`.
    public static void peers(OutputStream out, List<PeerEntry> peers) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            list(json, "peers", peers, MeshJson::peer);
        }
    }

    /// Writes `{"mappings":[…]}`.
    public static void mappings(OutputStream out, List<MappingEntry> mappings) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            list(json, "mappings", mappings, MeshJson::mapping);
        }
    }

    /// Writes `{"settings":[{"key","value","origin"}]}`.
    public static void settings(OutputStream out, List<Setting> settings) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            list(json, "settings", settings, MeshJson::setting);
        }
    }

    /// Writes an update from a watch of names: `{"kind","more","nodes":[…],"gone":[…]}`.
    public static void update(OutputStream out, NameUpdate update) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("kind", lower(update.kind()));
            json.writeBooleanField("more", update.more());
            array(json, "nodes", update.nodes(), MeshJson::node);
            array(json, "gone", update.gone(), (j, name) -> j.writeString(name.toString()));
            json.writeEndObject();
        }
    }

    /// Writes an object of strings, such as a version or the outcome of a write.
    public static void texts(OutputStream out, Map<String, String> fields) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            for (Map.Entry<String, String> field : fields.entrySet()) {
                json.writeStringField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        }
    }

    /// Writes the result of a removal that has succeeded.
    public static void removal(OutputStream out, WriteOutcome.Done done) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeStringField("result", "done");
            json.writeBooleanField("removed", done.changed());
            json.writeEndObject();
        }
    }

    /// Writes `{"warning":{"caughtUp","unreached":[…],"text"}}`.
    public static void warning(OutputStream out, Staleness warning) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeObjectFieldStart("warning");
            json.writeBooleanField("caughtUp", warning.caughtUp());
            array(json, "unreached", warning.unreached(), JsonGenerator::writeString);
            json.writeStringField("text", warning.sentence());
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    /// Writes an object of numbers, such as the outcome of an import.
    public static void counts(OutputStream out, Map<String, Integer> counts) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            for (Map.Entry<String, Integer> count : counts.entrySet()) {
                json.writeNumberField(count.getKey(), count.getValue());
            }
            json.writeEndObject();
        }
    }

    public static void flag(OutputStream out, String name, boolean value) throws IOException {
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeBooleanField(name, value);
            json.writeEndObject();
        }
    }

    public static void node(JsonGenerator json, NodeEntry node) throws IOException {
        json.writeStartObject();
        nodeName(json, node.node());
        json.writeStringField("hostIs", lower(node.hostIs()));
        json.writeStringField("address", node.address());
        json.writeNumberField("port", node.port());
        json.writeStringField("type", lower(node.type()));
        json.writeStringField("source", lower(node.source()));
        json.writeStringField("state", lower(node.state()));
        optional(json, "peer", node.peer());
        if (node.creation().isPresent()) {
            json.writeNumberField("creation", node.creation().getAsLong());
        }
        json.writeStringField("since", node.since().toString());
        json.writeNumberField("highestVersion", node.protocol().highestVersion());
        json.writeNumberField("lowestVersion", node.protocol().lowestVersion());
        json.writeNumberField("protocol", node.protocol().protocol());
        json.writeBooleanField("winner", node.winner());
        json.writeBooleanField("conflicting", node.conflicting());
        json.writeEndObject();
    }

    public static void peer(JsonGenerator json, PeerEntry peer) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", peer.id());
        array(json, "hosts", peer.hosts(), JsonGenerator::writeString);
        json.writeStringField("state", lower(peer.state()));
        array(json, "advertise", peer.advertise(), JsonGenerator::writeString);
        json.writeNumberField("epmdPort", peer.epmdPort());
        json.writeStringField("gossipAddress", peer.gossipAddress());
        json.writeStringField("version", peer.version());
        json.writeNumberField("incarnation", peer.incarnation());
        json.writeNumberField("names", peer.names());
        if (peer.lastHeard().isPresent()) {
            json.writeNumberField("lastHeardMs", peer.lastHeard().get().toMillis());
        }
        json.writeBooleanField("self", peer.self());
        json.writeEndObject();
    }

    public static void mapping(JsonGenerator json, MappingEntry mapping) throws IOException {
        json.writeStartObject();
        nodeName(json, mapping.node());
        optional(json, "given", mapping.host());
        json.writeStringField("address", mapping.address());
        json.writeNumberField("port", mapping.port());
        optional(json, "writer", mapping.writer());
        json.writeStringField("when", mapping.when().toString());
        array(json, "conflicts", mapping.conflicts(), MeshJson::losingWrite);
        json.writeBooleanField("override", mapping.override());
        target(json, mapping.target());
        json.writeEndObject();
    }

    private static void target(JsonGenerator json, MappingTarget target) throws IOException {
        json.writeObjectFieldStart("target");
        json.writeStringField("address", target.address());
        if (target.follows().isPresent()) {
            FollowedHost host = target.follows().get();
            json.writeStringField("host", host.name());
            optional(json, "peer", host.peer().map(Object::toString));
            optional(json, "loopback", host.loopback());
            optional(json, "second", host.pinned());
        }
        json.writeEndObject();
    }

    private static void losingWrite(JsonGenerator json, MappingEntry.LosingWrite write)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("address", write.address());
        json.writeNumberField("port", write.port());
        optional(json, "writer", write.writer());
        json.writeStringField("when", write.when().toString());
        json.writeEndObject();
    }

    private static void setting(JsonGenerator json, Setting setting) throws IOException {
        json.writeStartObject();
        json.writeStringField("key", setting.key());
        json.writeStringField("value", setting.value());
        json.writeStringField("origin", setting.origin());
        json.writeEndObject();
    }

    private static void nodeName(JsonGenerator json, FullName node) throws IOException {
        json.writeStringField("node", node.toString());
        json.writeStringField("name", node.name());
        json.writeStringField("host", node.host());
    }

    private static void optional(JsonGenerator json, String field, Optional<String> value)
            throws IOException {
        if (value.isPresent()) {
            json.writeStringField(field, value.get());
        }
    }

    private static <T> void list(
            JsonGenerator json, String field, List<T> elements, ElementWriter<T> writer)
            throws IOException {
        json.writeStartObject();
        array(json, field, elements, writer);
        json.writeEndObject();
    }

    public static JsonGenerator generator(OutputStream out) throws IOException {
        return FACTORY.createGenerator(out);
    }

    public static <T> void array(
            JsonGenerator json, String field, List<T> elements, ElementWriter<T> writer)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (T element : elements) {
            writer.write(json, element);
        }
        json.writeEndArray();
    }

    public static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    public interface ElementWriter<T> {
        void write(JsonGenerator json, T element) throws IOException;
    }
}

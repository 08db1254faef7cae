package io.epmesh.api.json;

import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Staleness;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.watch.NameUpdate;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;

/// Defines the JSON of the HTTP interface and of `--format json`. Each method writes one value in
/// UTF-8 and leaves the stream open.
public final class MeshJson {
    private static final JsonFactory FACTORY =
            JsonFactory.builder().disable(StreamWriteFeature.AUTO_CLOSE_TARGET).build();

    private MeshJson() {}

    /// Writes `{"names":[…]}`.
    public static void names(OutputStream out, List<NodeEntry> names) {
        list(out, "names", names, MeshJson::node);
    }

    public static void node(OutputStream out, NodeEntry node) {
        try (JsonGenerator json = generator(out)) {
            node(json, node);
        }
    }

    public static void mapping(OutputStream out, MappingEntry mapping) {
        try (JsonGenerator json = generator(out)) {
            mapping(json, mapping);
        }
    }

    /// Writes `{"peers":[…]}`.
    public static void peers(OutputStream out, List<PeerEntry> peers) {
        list(out, "peers", peers, MeshJson::peer);
    }

    /// Writes `{"mappings":[…]}`.
    public static void mappings(OutputStream out, List<MappingEntry> mappings) {
        list(out, "mappings", mappings, MeshJson::mapping);
    }

    /// Writes `{"settings":[{"key","value","origin"}]}`.
    public static void settings(OutputStream out, List<Setting> settings) {
        list(out, "settings", settings, MeshJson::setting);
    }

    /// Writes an update from a watch of names: `{"kind","more","nodes":[…],"gone":[…]}`.
    public static void update(OutputStream out, NameUpdate update) {
        object(
                out,
                json -> {
                    json.writeStringProperty("kind", lower(update.kind()));
                    json.writeBooleanProperty("more", update.more());
                    array(json, "nodes", update.nodes(), MeshJson::node);
                    array(json, "gone", update.gone(), (j, name) -> j.writeString(name.toString()));
                });
    }

    /// Writes an object of strings, such as a version or the outcome of a write.
    public static void texts(OutputStream out, Map<String, String> fields) {
        object(out, json -> fields.forEach(json::writeStringProperty));
    }

    /// Writes the result of a removal that has succeeded.
    public static void removal(OutputStream out, WriteOutcome.Done done) {
        object(
                out,
                json -> {
                    json.writeStringProperty("result", "done");
                    json.writeBooleanProperty("removed", done.changed());
                });
    }

    /// Writes `{"warning":{"caughtUp","unreached":[…],"text"}}`.
    public static void warning(OutputStream out, Staleness warning) {
        object(
                out,
                json -> {
                    json.writeObjectPropertyStart("warning");
                    json.writeBooleanProperty("caughtUp", warning.caughtUp());
                    array(json, "unreached", warning.unreached(), JsonGenerator::writeString);
                    json.writeStringProperty("text", warning.sentence());
                    json.writeEndObject();
                });
    }

    /// Writes an object of numbers, such as the outcome of an import.
    public static void counts(OutputStream out, Map<String, Integer> counts) {
        object(out, json -> counts.forEach(json::writeNumberProperty));
    }

    public static void flag(OutputStream out, String name, boolean value) {
        object(out, json -> json.writeBooleanProperty(name, value));
    }

    public static void node(JsonGenerator json, NodeEntry node) {
        json.writeStartObject();
        nodeName(json, node.node());
        json.writeStringProperty("hostIs", lower(node.hostIs()));
        json.writeStringProperty("address", node.address());
        json.writeNumberProperty("port", node.port());
        json.writeStringProperty("type", lower(node.type()));
        json.writeStringProperty("source", lower(node.source()));
        json.writeStringProperty("state", lower(node.state()));
        optional(json, "peer", node.peer());
        if (node.creation().isPresent()) {
            json.writeNumberProperty("creation", node.creation().getAsLong());
        }
        json.writeStringProperty("since", node.since().toString());
        json.writeNumberProperty("highestVersion", node.protocol().highestVersion());
        json.writeNumberProperty("lowestVersion", node.protocol().lowestVersion());
        json.writeNumberProperty("protocol", node.protocol().protocol());
        json.writeBooleanProperty("winner", node.winner());
        json.writeBooleanProperty("conflicting", node.conflicting());
        node.clusterNow().ifPresent(it -> cluster(json, it));
        json.writeEndObject();
    }

    private static void cluster(JsonGenerator json, ClusterState state) {
        json.writeObjectPropertyStart("cluster");
        json.writeStringProperty("state", state.kind().toString());
        if (state.isSplit()) {
            json.writeNumberProperty("missing", state.missing());
            array(json, "lacks", state.lacks(), (j, name) -> j.writeString(name.toString()));
        }
        optional(json, "cause", Optional.of(state.cause()).filter(it -> !it.isEmpty()));
        json.writeEndObject();
    }

    public static void peer(JsonGenerator json, PeerEntry peer) {
        json.writeStartObject();
        json.writeStringProperty("id", peer.id());
        array(json, "hosts", peer.hosts(), JsonGenerator::writeString);
        json.writeStringProperty("state", lower(peer.state()));
        array(json, "advertise", peer.advertise(), JsonGenerator::writeString);
        json.writeNumberProperty("epmdPort", peer.epmdPort());
        json.writeStringProperty("gossipAddress", peer.gossipAddress());
        json.writeStringProperty("version", peer.version());
        json.writeNumberProperty("incarnation", peer.incarnation());
        json.writeNumberProperty("names", peer.names());
        if (peer.lastHeard().isPresent()) {
            json.writeNumberProperty("lastHeardMs", peer.lastHeard().get().toMillis());
        }
        if (!peer.keys().isEmpty()) {
            array(json, "keys", peer.keys(), JsonGenerator::writeString);
        }
        json.writeBooleanProperty("self", peer.self());
        json.writeEndObject();
    }

    public static void mapping(JsonGenerator json, MappingEntry mapping) {
        json.writeStartObject();
        nodeName(json, mapping.node());
        optional(json, "given", mapping.host());
        json.writeStringProperty("address", mapping.address());
        json.writeNumberProperty("port", mapping.port());
        optional(json, "writer", mapping.writer());
        json.writeStringProperty("when", mapping.when().toString());
        array(json, "conflicts", mapping.conflicts(), MeshJson::losingWrite);
        json.writeBooleanProperty("override", mapping.override());
        json.writeBooleanProperty("member", mapping.member());
        target(json, mapping.target());
        json.writeEndObject();
    }

    private static void target(JsonGenerator json, MappingTarget target) {
        json.writeObjectPropertyStart("target");
        json.writeStringProperty("address", target.address());
        if (target.follows().isPresent()) {
            FollowedHost host = target.follows().get();
            json.writeStringProperty("host", host.name());
            optional(json, "peer", host.peer().map(Object::toString));
            optional(json, "loopback", host.loopback());
            optional(json, "second", host.pinned());
        }
        json.writeEndObject();
    }

    private static void losingWrite(JsonGenerator json, MappingEntry.LosingWrite write) {
        json.writeStartObject();
        json.writeStringProperty("address", write.address());
        json.writeNumberProperty("port", write.port());
        optional(json, "writer", write.writer());
        json.writeStringProperty("when", write.when().toString());
        json.writeEndObject();
    }

    private static void setting(JsonGenerator json, Setting setting) {
        json.writeStartObject();
        json.writeStringProperty("key", setting.key());
        json.writeStringProperty("value", setting.value());
        json.writeStringProperty("origin", setting.origin());
        json.writeEndObject();
    }

    private static void nodeName(JsonGenerator json, FullName node) {
        json.writeStringProperty("node", node.toString());
        json.writeStringProperty("name", node.name());
        json.writeStringProperty("host", node.host());
    }

    private static void optional(JsonGenerator json, String field, Optional<String> value) {
        if (value.isPresent()) {
            json.writeStringProperty(field, value.get());
        }
    }

    private static <T> void list(
            OutputStream out, String field, List<T> elements, ElementWriter<T> writer) {
        object(out, json -> array(json, field, elements, writer));
    }

    /// Writes one object, whose properties are written by `fields`.
    static void object(OutputStream out, Consumer<JsonGenerator> fields) {
        try (JsonGenerator json = generator(out)) {
            json.writeStartObject();
            fields.accept(json);
            json.writeEndObject();
        }
    }

    public static JsonGenerator generator(OutputStream out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }

    public static <T> void array(
            JsonGenerator json, String field, List<T> elements, ElementWriter<T> writer) {
        json.writeArrayPropertyStart(field);
        for (T element : elements) {
            writer.write(json, element);
        }
        json.writeEndArray();
    }

    public static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    public interface ElementWriter<T> {
        void write(JsonGenerator json, T element);
    }
}

package io.epmesh.testkit;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/// Parses the JSON output of the `epmesh` commands for rules and cables.
final class CableJson {
    private CableJson() {}

    static Cables cables(JsonObject json) {
        List<String> silent = new ArrayList<>();
        json.getAsJsonArray("silent").forEach(it -> silent.add(it.getAsString()));
        if (json.has("orphaned")) {
            for (JsonObject peer : objects(json, "orphaned")) {
                silent.add("%s (%s)".formatted(text(peer, "host"), text(peer, "id")));
            }
        }
        return new Cables(
                objects(json, "cuts").stream().map(CableJson::rule).toList(),
                objects(json, "cables").stream().map(CableJson::cable).toList(),
                silent);
    }

    static Remark remark(JsonObject json) {
        String one = text(json, "one");
        return switch (text(json, "kind")) {
            case "noCable" -> new Remark(Remark.Kind.NO_CABLE, one, text(json, "other"));
            case "unattributed" -> new Remark(Remark.Kind.UNATTRIBUTED, one, text(json, "other"));
            case "silent" -> new Remark(Remark.Kind.SILENT, one, "");
            default -> new Remark(Remark.Kind.UNKNOWN, one, text(json, "other"));
        };
    }

    static Optional<String> ruleId(JsonObject json) {
        return Optional.ofNullable(json.get("rule")).map(JsonElement::getAsString);
    }

    static List<JsonObject> objects(JsonObject json, String field) {
        return json.getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static Cables.Rule rule(JsonObject json) {
        return new Cables.Rule(
                ruleId(json),
                text(json, "low"),
                text(json, "high"),
                effect(json.getAsJsonObject("lowToHigh")),
                effect(json.getAsJsonObject("highToLow")),
                millis(json, "remainingMs"));
    }

    private static Cables.Cable cable(JsonObject json) {
        return new Cables.Cable(
                text(json, "relay"),
                text(json, "source"),
                text(json, "target"),
                Cables.State.valueOf(text(json, "state").toUpperCase(Locale.ROOT)),
                effect(json.getAsJsonObject("toTarget")),
                effect(json.getAsJsonObject("toSource")),
                millis(json, "ageMs").orElseThrow(),
                json.get("bytesToTarget").getAsLong(),
                json.get("bytesToSource").getAsLong());
    }

    private static Cables.Effect effect(JsonObject json) {
        return new Cables.Effect(
                Cables.Effect.Kind.valueOf(text(json, "effect").toUpperCase(Locale.ROOT)),
                millis(json, "latencyMs").orElse(Duration.ZERO),
                millis(json, "jitterMs").orElse(Duration.ZERO),
                json.has("bytesPerSecond")
                        ? OptionalLong.of(json.get("bytesPerSecond").getAsLong())
                        : OptionalLong.empty());
    }

    private static Optional<Duration> millis(JsonObject json, String field) {
        return Optional.ofNullable(json.get(field)).map(it -> Duration.ofMillis(it.getAsLong()));
    }

    private static String text(JsonObject json, String field) {
        return json.get(field).getAsString();
    }
}

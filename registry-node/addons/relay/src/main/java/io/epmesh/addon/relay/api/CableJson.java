package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.json.StatusJson;
import io.epmesh.api.report.Status;
import java.io.OutputStream;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/// Writes as JSON the relayed connections between nodes (cables), and the rules that cut or slow
/// them.
public final class CableJson {
    private CableJson() {}

    /// Writes `{"cuts":[…],"cables":[…],"silent":[…]}`, and `"orphaned":[…]` unless that is empty.
    ///
    /// @param orphaned the dead peers that may have a relay. They are not queried, so they are not
    ///   in `silent` (the peers that did not answer), but their cables are missing from the list
    ///   too
    public static void cables(OutputStream out, CableList list, List<Status.PeerRef> orphaned) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            MeshJson.array(json, "cuts", list.rules(), CableJson::cut);
            MeshJson.array(json, "cables", list.cables(), CableJson::cable);
            MeshJson.array(json, "silent", list.silent(), JsonGenerator::writeString);
            if (!orphaned.isEmpty()) {
                MeshJson.array(json, "orphaned", orphaned, StatusJson::peerRef);
            }
            json.writeEndObject();
        }
    }

    /// Writes `{"result":"done","remarks":[…]}`, with either the new `rule`, or `removed` and
    /// `remaining`.
    public static void done(OutputStream out, RuleResult result) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringProperty("result", "done");
            MeshJson.array(json, "remarks", result.warnings(), CableJson::warning);
            report(json, result.report());
            json.writeEndObject();
        }
    }

    private static void report(JsonGenerator json, RuleResult.Report report) {
        if (report.rule().isPresent()) {
            json.writeStringProperty("rule", report.rule().get().toString());
        } else {
            json.writeNumberProperty("removed", report.removed());
            MeshJson.array(json, "remaining", report.remaining(), CableJson::remaining);
        }
    }

    private static void remaining(JsonGenerator json, RuleResult.Remaining rule) {
        json.writeStartObject();
        json.writeStringProperty("rule", rule.rule().toString());
        json.writeStringProperty("text", rule.text());
        json.writeEndObject();
    }

    private static void cut(JsonGenerator json, RuleEntry cut) {
        json.writeStartObject();
        json.writeStringProperty("low", cut.pair().low().toString());
        json.writeStringProperty("high", cut.pair().high().toString());
        effect(json, "lowToHigh", cut.lowToHigh());
        effect(json, "highToLow", cut.highToLow());
        if (cut.remaining().isPresent()) {
            json.writeNumberProperty("remainingMs", cut.remaining().get().toMillis());
        }
        json.writeStringProperty("writer", cut.writer());
        json.writeStringProperty("when", cut.when().toString());
        json.writeStringProperty("rule", cut.rule().toString());
        json.writeEndObject();
    }

    private static void cable(JsonGenerator json, CableEntry entry) {
        CableView cable = entry.cable();
        json.writeStartObject();
        json.writeStringProperty("relay", entry.peer());
        json.writeStringProperty("source", cable.source());
        json.writeStringProperty("target", cable.target());
        json.writeStringProperty("state", MeshJson.lower(cable.state()));
        effect(json, "toTarget", cable.treatment().toTarget());
        effect(json, "toSource", cable.treatment().toSource());
        json.writeNumberProperty("ageMs", cable.age().toMillis());
        json.writeNumberProperty("bytesToTarget", cable.bytesToTarget());
        json.writeNumberProperty("bytesToSource", cable.bytesToSource());
        json.writeBooleanProperty("resumable", cable.resumable());
        json.writeEndObject();
    }

    private static void warning(JsonGenerator json, RuleWarning warning) {
        json.writeStartObject();
        json.writeStringProperty(
                "kind",
                switch (warning.kind()) {
                    case NO_CABLE -> "noCable";
                    case UNATTRIBUTED -> "unattributed";
                    case SILENT -> "silent";
                });
        json.writeStringProperty("one", warning.one());
        json.writeStringProperty("other", warning.other());
        json.writeEndObject();
    }

    private static void effect(JsonGenerator json, String field, Effect effect) {
        json.writeObjectPropertyStart(field);
        json.writeStringProperty(
                "effect",
                switch (effect) {
                    case Effect.Open _ -> "open";
                    case Effect.Slow _ -> "slow";
                    case Effect.Stall _ -> "stall";
                    case Effect.Reset _ -> "reset";
                });
        if (effect instanceof Effect.Slow slow) {
            json.writeNumberProperty("latencyMs", slow.latency().toMillis());
            json.writeNumberProperty("jitterMs", slow.jitter().toMillis());
        }
        if (effect.bandwidth().isPresent()) {
            json.writeNumberProperty("bytesPerSecond", effect.bandwidth().get().bytesPerSecond());
        }
        json.writeEndObject();
    }
}

package io.epmesh.addon.relay.api;

import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.json.StatusJson;
import io.epmesh.api.report.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Writes as JSON the relayed connections between nodes (cables), and the rules that cut or slow
/// them.
public final class CableJson {
    private CableJson() {}

    /// Writes `{"cuts":[…],"cables":[…],"silent":[…]}`, and `"orphaned":[…]` unless that is empty.
    ///
    /// @param orphaned the dead peers that may have a relay. They are not queried, so they are not
    ///   in `silent` (the peers that did not answer), but their cables are missing from the list
    ///   too
    public static void cables(OutputStream out, CableList list, List<Status.PeerRef> orphaned)
            throws IOException {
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
    public static void done(OutputStream out, RuleResult result) throws IOException {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringField("result", "done");
            MeshJson.array(json, "remarks", result.warnings(), CableJson::warning);
            report(json, result.report());
            json.writeEndObject();
        }
    }

    private static void report(JsonGenerator json, RuleResult.Report report) throws IOException {
        if (report.rule().isPresent()) {
            json.writeStringField("rule", report.rule().get().toString());
        } else {
            json.writeNumberField("removed", report.removed());
            MeshJson.array(json, "remaining", report.remaining(), CableJson::remaining);
        }
    }

    private static void remaining(JsonGenerator json, RuleResult.Remaining rule)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("rule", rule.rule().toString());
        json.writeStringField("text", rule.text());
        json.writeEndObject();
    }

    private static void cut(JsonGenerator json, RuleEntry cut) throws IOException {
        json.writeStartObject();
        json.writeStringField("low", cut.pair().low().toString());
        json.writeStringField("high", cut.pair().high().toString());
        effect(json, "lowToHigh", cut.lowToHigh());
        effect(json, "highToLow", cut.highToLow());
        if (cut.remaining().isPresent()) {
            json.writeNumberField("remainingMs", cut.remaining().get().toMillis());
        }
        json.writeStringField("writer", cut.writer());
        json.writeStringField("when", cut.when().toString());
        json.writeStringField("rule", cut.rule().toString());
        json.writeEndObject();
    }

    private static void cable(JsonGenerator json, CableEntry entry) throws IOException {
        CableView cable = entry.cable();
        json.writeStartObject();
        json.writeStringField("relay", entry.peer());
        json.writeStringField("source", cable.source());
        json.writeStringField("target", cable.target());
        json.writeStringField("state", MeshJson.lower(cable.state()));
        effect(json, "toTarget", cable.treatment().toTarget());
        effect(json, "toSource", cable.treatment().toSource());
        json.writeNumberField("ageMs", cable.age().toMillis());
        json.writeNumberField("bytesToTarget", cable.bytesToTarget());
        json.writeNumberField("bytesToSource", cable.bytesToSource());
        json.writeBooleanField("resumable", cable.resumable());
        json.writeEndObject();
    }

    private static void warning(JsonGenerator json, RuleWarning warning) throws IOException {
        json.writeStartObject();
        json.writeStringField(
                "kind",
                switch (warning.kind()) {
                    case NO_CABLE -> "noCable";
                    case UNATTRIBUTED -> "unattributed";
                    case SILENT -> "silent";
                });
        json.writeStringField("one", warning.one());
        json.writeStringField("other", warning.other());
        json.writeEndObject();
    }

    private static void effect(JsonGenerator json, String field, Effect effect) throws IOException {
        json.writeObjectFieldStart(field);
        json.writeStringField(
                "effect",
                switch (effect) {
                    case Effect.Open _ -> "open";
                    case Effect.Slow _ -> "slow";
                    case Effect.Stall _ -> "stall";
                    case Effect.Reset _ -> "reset";
                });
        if (effect instanceof Effect.Slow slow) {
            json.writeNumberField("latencyMs", slow.latency().toMillis());
            json.writeNumberField("jitterMs", slow.jitter().toMillis());
        }
        if (effect.bandwidth().isPresent()) {
            json.writeNumberField("bytesPerSecond", effect.bandwidth().get().bytesPerSecond());
        }
        json.writeEndObject();
    }
}

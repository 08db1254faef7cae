package io.epmesh.api.json;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.gossip.discovery.JoinProblem;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/// Writes the mesh's [Status] as JSON, which shows whether all peers have the same data.
public final class StatusJson {
    private StatusJson() {}

    /// Writes the status together with the queried peer's own state.
    ///
    /// @param own the readiness of the queried peer; most of its lists are omitted if empty
    /// @param orphaned the dead peers, see [Status#orphaned]
    public static void write(
            OutputStream out,
            String meshName,
            Status status,
            Readiness own,
            List<Status.PeerRef> orphaned) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringProperty("self", status.self());
            json.writeBooleanProperty("converged", status.converged());
            MeshJson.array(json, "groups", status.groups(), StatusJson::group);
            MeshJson.array(json, "silent", status.silent(), StatusJson::peerRef);
            divergence(json, status.divergence());
            MeshJson.array(json, "orphaned", orphaned, StatusJson::peerRef);
            json.writeBooleanProperty("joined", own.joined());
            MeshJson.array(json, "joinProblems", status.joinProblems(), StatusJson::problem);
            if (!own.unwritten().isEmpty()) {
                MeshJson.array(json, "unwritten", own.unwritten(), StatusJson::file);
            }
            if (!own.configurationProblems().isEmpty()) {
                MeshJson.array(
                        json,
                        "mistakes",
                        own.configurationProblems(),
                        StatusJson::configurationProblem);
            }
            if (!own.setAside().isEmpty()) {
                MeshJson.array(json, "setAside", own.setAside(), JsonGenerator::writeString);
            }
            json.writeStringProperty("mesh", meshName);
            json.writeEndObject();
        }
    }

    private static void file(JsonGenerator json, UnwrittenFile file) {
        json.writeStartObject();
        json.writeStringProperty("kind", file.kind());
        json.writeStringProperty("path", file.path());
        json.writeStringProperty("reason", file.reason());
        json.writeStringProperty("effect", file.effect());
        json.writeEndObject();
    }

    private static void configurationProblem(
            JsonGenerator json, ConfigurationProblem configurationProblem) {
        json.writeStartObject();
        json.writeStringProperty("node", configurationProblem.node());
        json.writeStringProperty("cause", configurationProblem.cause());
        json.writeStringProperty("text", configurationProblem.text());
        json.writeStringProperty("advice", configurationProblem.advice());
        json.writeEndObject();
    }

    private static void problem(JsonGenerator json, JoinProblem problem) {
        json.writeStartObject();
        json.writeStringProperty("target", problem.target());
        json.writeStringProperty("text", problem.text());
        json.writeStringProperty("advice", problem.advice());
        json.writeEndObject();
    }

    private static void group(JsonGenerator json, Status.Group group) {
        json.writeStartObject();
        json.writeStringProperty("digest", group.digest());
        MeshJson.array(json, "peers", group.peers(), StatusJson::peer);
        json.writeEndObject();
    }

    public static void peerRef(JsonGenerator json, Status.PeerRef peer) {
        json.writeStartObject();
        json.writeStringProperty("id", peer.id());
        json.writeStringProperty("host", peer.host());
        json.writeEndObject();
    }

    private static void peer(JsonGenerator json, Status.PeerRef peer) {
        json.writeStartObject();
        json.writeStringProperty("id", peer.id());
        json.writeStringProperty("host", peer.host());
        if (peer.measurement().isPresent()) {
            Status.Measurement measurement = peer.measurement().get();
            json.writeNumberProperty("uptimeMs", measurement.uptime().toMillis());
            if (measurement.residentBytes() > 0) {
                json.writeNumberProperty("residentBytes", measurement.residentBytes());
            }
            Duration roundTrip = measurement.roundTrip().truncatedTo(ChronoUnit.MICROS);
            json.writeNumberProperty("roundTripMs", roundTrip.toNanos() / 1e6);
            json.writeNumberProperty("clockAheadMs", measurement.clockAhead().toMillis());
        }
        MeshJson.array(json, "lags", peer.lags(), StatusJson::lag);
        json.writeEndObject();
    }

    private static void lag(JsonGenerator json, Status.Lag lag) {
        json.writeStartObject();
        if (!lag.owner().isEmpty()) {
            json.writeStringProperty("owner", lag.owner());
            json.writeStringProperty("host", lag.host());
        }
        json.writeNumberProperty("missing", lag.missing());
        json.writeNumberProperty("ahead", lag.ahead());
        json.writeEndObject();
    }

    private static void divergence(JsonGenerator json, DivergenceTimes.Summary divergence) {
        json.writeObjectPropertyStart("spells");
        json.writeNumberProperty("count", divergence.count());
        millis(json, "differingMs", divergence.differing());
        millis(json, "lastMs", divergence.last());
        millis(json, "p99Ms", divergence.p99());
        json.writeEndObject();
    }

    private static void millis(JsonGenerator json, String field, Optional<Duration> time) {
        if (time.isPresent()) {
            json.writeNumberProperty(field, time.get().toMillis());
        }
    }
}

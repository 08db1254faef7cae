package io.epmesh.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.gossip.discovery.JoinProblem;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// Writes the mesh's [Status] as JSON, which shows whether all peers have the same data.
public final class StatusJson {
    private StatusJson() {}

    /// Writes the status together with the queried peer's own state.
    ///
    /// @param joined whether the queried peer has joined its mesh
    /// @param orphaned the dead peers, see [Status#orphaned]
    /// @param unwritten the files that the peer cannot write; omitted if empty
    /// @param configurationProblems the configuration problems of the peer's nodes; omitted if
    ///   empty, for the same reason
    public static void write(
            OutputStream out,
            String meshName,
            Status status,
            boolean joined,
            List<Status.PeerRef> orphaned,
            List<UnwrittenFile> unwritten,
            List<ConfigurationProblem> configurationProblems)
            throws IOException {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeStringField("self", status.self());
            json.writeBooleanField("converged", status.converged());
            MeshJson.array(json, "groups", status.groups(), StatusJson::group);
            MeshJson.array(json, "silent", status.silent(), StatusJson::peerRef);
            divergence(json, status.divergence());
            MeshJson.array(json, "orphaned", orphaned, StatusJson::peerRef);
            json.writeBooleanField("joined", joined);
            MeshJson.array(json, "joinProblems", status.joinProblems(), StatusJson::problem);
            if (!unwritten.isEmpty()) {
                MeshJson.array(json, "unwritten", unwritten, StatusJson::file);
            }
            if (!configurationProblems.isEmpty()) {
                MeshJson.array(
                        json, "mistakes", configurationProblems, StatusJson::configurationProblem);
            }
            json.writeStringField("mesh", meshName);
            json.writeEndObject();
        }
    }

    private static void file(JsonGenerator json, UnwrittenFile file) throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", file.kind());
        json.writeStringField("path", file.path());
        json.writeStringField("reason", file.reason());
        json.writeStringField("effect", file.effect());
        json.writeEndObject();
    }

    private static void configurationProblem(
            JsonGenerator json, ConfigurationProblem configurationProblem) throws IOException {
        json.writeStartObject();
        json.writeStringField("node", configurationProblem.node());
        json.writeStringField("cause", configurationProblem.cause());
        json.writeStringField("text", configurationProblem.text());
        json.writeStringField("advice", configurationProblem.advice());
        json.writeEndObject();
    }

    private static void problem(JsonGenerator json, JoinProblem problem) throws IOException {
        json.writeStartObject();
        json.writeStringField("target", problem.target());
        json.writeStringField("text", problem.text());
        json.writeStringField("advice", problem.advice());
        json.writeEndObject();
    }

    private static void group(JsonGenerator json, Status.Group group) throws IOException {
        json.writeStartObject();
        json.writeStringField("digest", group.digest());
        MeshJson.array(json, "peers", group.peers(), StatusJson::peer);
        json.writeEndObject();
    }

    public static void peerRef(JsonGenerator json, Status.PeerRef peer) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", peer.id());
        json.writeStringField("host", peer.host());
        json.writeEndObject();
    }

    private static void peer(JsonGenerator json, Status.PeerRef peer) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", peer.id());
        json.writeStringField("host", peer.host());
        if (peer.measurement().isPresent()) {
            Status.Measurement measurement = peer.measurement().get();
            json.writeNumberField("uptimeMs", measurement.uptime().toMillis());
            if (measurement.residentBytes() > 0) {
                json.writeNumberField("residentBytes", measurement.residentBytes());
            }
            Duration roundTrip = measurement.roundTrip().truncatedTo(ChronoUnit.MICROS);
            json.writeNumberField("roundTripMs", roundTrip.toNanos() / 1e6);
            json.writeNumberField("clockAheadMs", measurement.clockAhead().toMillis());
        }
        MeshJson.array(json, "lags", peer.lags(), StatusJson::lag);
        json.writeEndObject();
    }

    private static void lag(JsonGenerator json, Status.Lag lag) throws IOException {
        json.writeStartObject();
        if (!lag.owner().isEmpty()) {
            json.writeStringField("owner", lag.owner());
            json.writeStringField("host", lag.host());
        }
        json.writeNumberField("missing", lag.missing());
        json.writeNumberField("ahead", lag.ahead());
        json.writeEndObject();
    }

    private static void divergence(JsonGenerator json, DivergenceTimes.Summary divergence)
            throws IOException {
        json.writeObjectFieldStart("spells");
        json.writeNumberField("count", divergence.count());
        millis(json, "differingMs", divergence.differing());
        millis(json, "lastMs", divergence.last());
        millis(json, "p99Ms", divergence.p99());
        json.writeEndObject();
    }

    private static void millis(JsonGenerator json, String field, Optional<Duration> time)
            throws IOException {
        if (time.isPresent()) {
            json.writeNumberField(field, time.get().toMillis());
        }
    }
}

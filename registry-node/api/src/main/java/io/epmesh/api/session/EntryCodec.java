package io.epmesh.api.session;

import io.epmesh.api.config.Setting;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.RefusedNode;
import io.epmesh.api.report.Status;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameVersion;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/// Codec for entries in answers. Each is a record, `size:32` and fields; later versions append
/// fields.
final class EntryCodec {
    private static final int NORMAL = 77;
    private static final int HIDDEN = 72;

    private static final List<NodeEntry.HostIs> HOST_IS =
            List.of(NodeEntry.HostIs.VERIFIED, NodeEntry.HostIs.ASSUMED);
    private static final List<NodeEntry.Source> SOURCES =
            List.of(
                    NodeEntry.Source.LIVE,
                    NodeEntry.Source.ADOPTED,
                    NodeEntry.Source.MAPPING,
                    NodeEntry.Source.STATIC);
    private static final List<NodeEntry.State> STATES =
            List.of(NodeEntry.State.UP, NodeEntry.State.ORPHANED);
    private static final List<NodeEntry.EntryRank> RANKS =
            List.of(
                    NodeEntry.EntryRank.SOLE,
                    NodeEntry.EntryRank.WINNER,
                    NodeEntry.EntryRank.LOSER);
    private static final List<PeerEntry.State> PEER_STATES =
            List.of(
                    PeerEntry.State.UP,
                    PeerEntry.State.ORPHANED,
                    PeerEntry.State.LEFT,
                    PeerEntry.State.QUARANTINED);

    private EntryCodec() {}

    static void event(FieldWriter out, Event event) {
        out.record(fields -> {
            eventId(fields, event.id());
            fields.time(event.at())
                    .string(event.kind())
                    .list(event.fields(), (f, it) -> f.string(it.key()).string(it.value()));
        });
    }

    static Event event(FieldReader in) {
        return in.record(
                "event",
                fields ->
                        new Event(
                                eventId(fields),
                                fields.time("at"),
                                fields.string("kind"),
                                fields.list(
                                        "fields",
                                        f -> new Event.Field(f.string("key"), f.string("value")))));
    }

    static void eventId(FieldWriter out, EventId id) {
        out.u32(id.run()).i64(id.number());
    }

    static EventId eventId(FieldReader in) {
        return new EventId((int) in.u32("run"), in.i64("number"));
    }

    static void node(FieldWriter out, NodeEntry node) {
        Optional<Long> creation =
                node.creation().isPresent()
                        ? Optional.of(node.creation().getAsLong())
                        : Optional.empty();
        out.record(fields -> {
            fields.string(node.node().toString())
                    .choice(node.hostIs(), HOST_IS)
                    .string(node.address())
                    .u16(node.port())
                    .u8(
                            switch (node.type()) {
                                case NORMAL -> NORMAL;
                                case HIDDEN -> HIDDEN;
                            })
                    .choice(node.source(), SOURCES)
                    .choice(node.state(), STATES)
                    .optional(node.peer(), FieldWriter::string)
                    .optional(creation, FieldWriter::u32)
                    .time(node.since())
                    .u16(node.protocol().highestVersion())
                    .u16(node.protocol().lowestVersion())
                    .u8(node.protocol().protocol())
                    .choice(node.rank(), RANKS)
                    .bool(node.mayProbe())
                    .string(node.localAddress().orElse(""))
                    .bool(node.hasExplicitHost())
                    .list(node.otherAddresses(), FieldWriter::string)
                    .list(node.hostAddresses(), FieldWriter::string)
                    .optional(node.cluster(), ClusterState::write);
        });
    }

    static NodeEntry node(FieldReader in) {
        return entry(in, "node", EntryCodec::nodeFields);
    }

    private static NodeEntry nodeFields(FieldReader f) {
        return new NodeEntry(
                FullName.parse(f.string("node")),
                f.choice("hostIs", HOST_IS),
                f.string("address"),
                f.u16("port"),
                type(f),
                f.choice("source", SOURCES),
                f.choice("state", STATES),
                f.optional("peer", g -> g.string("peer")),
                f.optional("creation", g -> g.u32("creation"))
                        .map(OptionalLong::of)
                        .orElse(OptionalLong.empty()),
                f.time("since"),
                new NodeEntry.Protocol(
                        f.u16("highestVersion"), f.u16("lowestVersion"), f.u8("protocol")),
                f.choice("rank", RANKS),
                f.bool("mayProbe"),
                Optional.of(f.string("localAddress")).filter(it -> !it.isEmpty()),
                f.bool("explicitHost"),
                f.list("otherAddresses", g -> g.string("address")),
                // COMPAT(0.10.0): it does not send these two.
                f.hasMore() ? f.list("hostAddresses", g -> g.string("address")) : List.of(),
                f.hasMore() ? f.optional("cluster", ClusterState::read) : Optional.empty());
    }

    static void peer(FieldWriter out, PeerEntry peer) {
        out.record(fields -> {
            fields.string(peer.id())
                    .list(peer.hosts(), FieldWriter::string)
                    .choice(peer.state(), PEER_STATES)
                    .list(peer.advertise(), FieldWriter::string)
                    .u16(peer.epmdPort())
                    .string(peer.gossipAddress())
                    .string(peer.version())
                    .i64(peer.incarnation())
                    .u32(peer.names())
                    .optional(peer.lastHeard().map(Duration::toMillis), FieldWriter::i64)
                    .bool(peer.self())
                    .u16(peer.relayPort())
                    .list(peer.otherAddresses(), FieldWriter::string)
                    .list(peer.keys(), FieldWriter::string);
        });
    }

    static PeerEntry peer(FieldReader in) {
        return entry(
                in,
                "peer",
                f ->
                        new PeerEntry(
                                f.string("id"),
                                f.list("hosts", g -> g.string("host")),
                                f.choice("state", PEER_STATES),
                                f.list("advertise", g -> g.string("address")),
                                f.u16("epmdPort"),
                                f.string("gossipAddress"),
                                f.string("version"),
                                f.i64("incarnation"),
                                (int) f.u32("names"),
                                f.optional("lastHeard", g -> Duration.ofMillis(g.i64("lastHeard"))),
                                f.bool("self"),
                                f.u16("relayPort"),
                                f.list("otherAddresses", g -> g.string("address")),
                                f.list("keys", g -> g.string("key"))));
    }

    static void status(FieldWriter out, Status status) {
        out.string(status.self())
                .bool(status.converged())
                .list(status.groups(), EntryCodec::group)
                .list(status.silent(), EntryCodec::ref)
                .optional(millis(status.divergence().differing()), FieldWriter::i64)
                .u32(status.divergence().count())
                .optional(millis(status.divergence().last()), FieldWriter::i64)
                .optional(millis(status.divergence().p99()), FieldWriter::i64);
        NetworkCodec.report(out, status.network());
    }

    static void readiness(FieldWriter out, Readiness readiness) {
        out.bool(readiness.joined())
                .list(readiness.problems(), EntryCodec::problem)
                .bool(readiness.hostsPending())
                .u32(readiness.hostsOmitted())
                .list(readiness.unwritten(), EntryCodec::unwritten)
                .list(readiness.refused(), EntryCodec::refused)
                .bool(readiness.hostIsNew())
                .list(readiness.configurationProblems(), EntryCodec::configurationProblem)
                .u32(readiness.writerIds())
                .list(readiness.setAside(), FieldWriter::string);
    }

    static Readiness readiness(FieldReader in) {
        return new Readiness(
                in.bool("joined"),
                in.list("problems", EntryCodec::problem),
                in.bool("hostsPending"),
                (int) in.u32("hostsOmitted"),
                in.list("unwritten", EntryCodec::unwritten),
                in.list("refused", EntryCodec::refused),
                in.bool("hostIsNew"),
                in.list("configurationProblems", EntryCodec::configurationProblem),
                (int) in.u32("writerIds"),
                // COMPAT(0.10.0): its answer ends here.
                in.hasMore() ? in.list("setAside", it -> it.string("file")) : List.of());
    }

    static void configurationProblem(FieldWriter out, ConfigurationProblem it) {
        out.record(
                f -> f.string(it.node()).string(it.cause()).string(it.text()).string(it.advice()));
    }

    static ConfigurationProblem configurationProblem(FieldReader in) {
        return in.record(
                "configurationProblem",
                f ->
                        new ConfigurationProblem(
                                f.string("node"),
                                f.string("cause"),
                                f.string("text"),
                                f.string("advice")));
    }

    private static void refused(FieldWriter out, RefusedNode node) {
        out.record(f -> f.string(node.node()).string(node.address()).bool(node.isTaken()));
    }

    private static RefusedNode refused(FieldReader in) {
        return in.record(
                "refused",
                f -> new RefusedNode(f.string("node"), f.string("address"), f.bool("taken")));
    }

    private static void unwritten(FieldWriter out, UnwrittenFile file) {
        out.record(f ->
                f.string(file.kind())
                        .string(file.path())
                        .string(file.reason())
                        .string(file.effect()));
    }

    private static UnwrittenFile unwritten(FieldReader in) {
        return in.record(
                "unwritten",
                f ->
                        new UnwrittenFile(
                                f.string("kind"),
                                f.string("path"),
                                f.string("reason"),
                                f.string("effect")));
    }

    static void problem(FieldWriter out, JoinProblem problem) {
        out.record(f -> f.string(problem.target()).string(problem.text()).string(problem.advice()));
    }

    static JoinProblem problem(FieldReader in) {
        return entry(
                in,
                "problem",
                f -> new JoinProblem(f.string("target"), f.string("text"), f.string("advice")));
    }

    private static Optional<Long> millis(Optional<Duration> time) {
        return time.map(Duration::toMillis);
    }

    static Status status(FieldReader in) {
        return new Status(
                in.string("self"),
                in.bool("converged"),
                in.list("groups", EntryCodec::group),
                in.list("silent", EntryCodec::ref),
                divergence(in),
                NetworkCodec.report(in));
    }

    private static DivergenceTimes.Summary divergence(FieldReader in) {
        return new DivergenceTimes.Summary(
                in.optional("differing", f -> Duration.ofMillis(f.i64("differing"))),
                (int) in.u32("count"),
                in.optional("last", f -> Duration.ofMillis(f.i64("last"))),
                in.optional("p99", f -> Duration.ofMillis(f.i64("p99"))));
    }

    static void setting(FieldWriter out, Setting setting) {
        out.record(fields ->
                fields.string(setting.key()).string(setting.value()).string(setting.origin()));
    }

    static Setting setting(FieldReader in) {
        return in.record(
                "setting",
                f -> new Setting(f.string("key"), f.string("value"), f.string("origin")));
    }

    static void version(FieldWriter out, NameVersion version) {
        out.i64(version.run()).i64(version.number());
    }

    static NameVersion version(FieldReader in) {
        return new NameVersion(in.i64("run"), in.i64("number"));
    }

    static FullName name(FieldReader in) {
        try {
            return FullName.parse(in.string("name"));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("name: " + e.getMessage());
        }
    }

    private static void group(FieldWriter out, Status.Group group) {
        out.record(fields -> fields.string(group.digest()).list(group.peers(), EntryCodec::ref));
    }

    private static Status.Group group(FieldReader in) {
        return in.record(
                "group",
                f -> new Status.Group(f.string("digest"), f.list("peers", EntryCodec::ref)));
    }

    private static void ref(FieldWriter out, Status.PeerRef ref) {
        out.record(fields ->
                fields.string(ref.id())
                        .string(ref.host())
                        .optional(ref.measurement(), EntryCodec::measurement)
                        .list(ref.lags(), EntryCodec::lag));
    }

    private static Status.PeerRef ref(FieldReader in) {
        return in.record(
                "ref",
                f ->
                        new Status.PeerRef(
                                f.string("id"),
                                f.string("host"),
                                f.optional("measurement", EntryCodec::measurement),
                                f.list("lags", EntryCodec::lag)));
    }

    private static void measurement(FieldWriter out, Status.Measurement measurement) {
        out.record(fields ->
                fields.i64(measurement.uptime().toMillis())
                        .i64(measurement.residentBytes())
                        .i64(measurement.roundTrip().toNanos() / 1_000)
                        .i64(measurement.clockAhead().toMillis()));
    }

    private static Status.Measurement measurement(FieldReader in) {
        return in.record(
                "measurement",
                f ->
                        new Status.Measurement(
                                Duration.ofMillis(f.i64("uptime")),
                                f.i64("residentBytes"),
                                Duration.of(f.i64("roundTrip"), ChronoUnit.MICROS),
                                Duration.ofMillis(f.i64("clockAhead"))));
    }

    private static void lag(FieldWriter out, Status.Lag lag) {
        out.record(fields ->
                fields.string(lag.owner()).string(lag.host()).i64(lag.missing()).i64(lag.ahead()));
    }

    private static Status.Lag lag(FieldReader in) {
        return in.record(
                "lag",
                f ->
                        new Status.Lag(
                                f.string("owner"),
                                f.string("host"),
                                f.i64("missing"),
                                f.i64("ahead")));
    }

    private static NodeEntry.Type type(FieldReader in) {
        int type = in.u8("type");
        return switch (type) {
            case NORMAL -> NodeEntry.Type.NORMAL;
            case HIDDEN -> NodeEntry.Type.HIDDEN;
            default ->
                    throw new MalformedException(
                            "type: %d (expected: %d or %d)".formatted(type, NORMAL, HIDDEN));
        };
    }

    /// Reads a record, and reports values that its constructor rejects as malformed.
    static <T> T entry(FieldReader in, String what, Function<FieldReader, T> fields) {
        try {
            return in.record(what, fields);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(what + ": " + e.getMessage());
        }
    }
}

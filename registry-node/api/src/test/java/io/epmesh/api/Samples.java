package io.epmesh.api;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.RefusedNode;
import io.epmesh.api.report.Status;
import io.epmesh.epmd.EpmdSettings;
import io.epmesh.epmd.admission.Access;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.events.Event;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Values for tests, in which each field differs from the others.
public final class Samples {
    /// The policy of OTP's epmd: any host may look up names, and only this host may register.
    private static final Access AS_EPMD =
            new Access() {
                @Override
                public boolean allows(Access.AccessOperation operation, InetAddress remote) {
                    return operation == Access.AccessOperation.ASK;
                }

                @Override
                public void refused(Access.AccessOperation operation, InetAddress remote) {}
            };

    /// Id of the peer that answers.
    public static final String ID_1 = "00112233445566778899aabbccddeeff";

    /// Id of another peer.
    public static final String ID_2 = "ffeeddccbbaa99887766554433221100";

    /// A live node.
    public static final NodeEntry LIVE =
            new NodeEntry(
                    FullName.parse("a@h1"),
                    NodeEntry.HostIs.VERIFIED,
                    "10.0.0.1",
                    40001,
                    NodeEntry.Type.NORMAL,
                    NodeEntry.Source.LIVE,
                    NodeEntry.State.UP,
                    Optional.of(ID_1),
                    OptionalLong.of(0xfedcba98L),
                    Instant.ofEpochMilli(1_763_637_188_123L),
                    NodeEntry.Protocol.MODERN,
                    NodeEntry.EntryRank.SOLE);

    /// A node entry that comes from a mapping.
    public static final NodeEntry MAPPED =
            new NodeEntry(
                    FullName.parse("b@h2"),
                    NodeEntry.HostIs.ASSUMED,
                    "2001:db8::2",
                    8002,
                    NodeEntry.Type.HIDDEN,
                    NodeEntry.Source.MAPPING,
                    NodeEntry.State.ORPHANED,
                    Optional.empty(),
                    OptionalLong.empty(),
                    Instant.ofEpochMilli(0),
                    new NodeEntry.Protocol(6, 5, 1),
                    NodeEntry.EntryRank.LOSER);

    /// The time of the sample events.
    public static final Instant AT = Instant.ofEpochMilli(1_763_637_188_123L);

    /// An event of a node, not yet in the history.
    public static final Event.Draft REGISTERED =
            Event.Draft.of(Event.Kind.REGISTERED).with("node", "a@h1").with("port", 40001);

    /// The peer that answers.
    public static final PeerEntry SELF =
            new PeerEntry(
                    ID_1,
                    List.of("h1", "h1.test"),
                    PeerEntry.State.UP,
                    List.of("10.0.0.1", "2001:db8::1"),
                    4369,
                    "10.0.0.1:4370",
                    "0.1.0",
                    7,
                    2,
                    Optional.of(Duration.ZERO),
                    true,
                    0,
                    List.of(),
                    List.of());

    /// A peer that is up, and that no status lists.
    public static final PeerEntry NEWCOMER =
            new PeerEntry(
                    "9".repeat(32),
                    List.of("h9"),
                    PeerEntry.State.UP,
                    List.of("10.0.0.9"),
                    4369,
                    "10.0.0.9:4370",
                    "0.1.0",
                    1,
                    0,
                    Optional.of(Duration.ZERO),
                    false,
                    0,
                    List.of(),
                    List.of());

    /// A peer about which little is known.
    public static final PeerEntry SILENT =
            new PeerEntry(
                    ID_2,
                    List.of(),
                    PeerEntry.State.ORPHANED,
                    List.of(),
                    0,
                    "",
                    "",
                    1,
                    0,
                    Optional.empty(),
                    false,
                    0,
                    List.of(),
                    List.of());

    /// A peer that is quarantined because it publishes more data than is allowed.
    public static final PeerEntry QUARANTINED =
            new PeerEntry(
                    ID_2,
                    List.of(),
                    PeerEntry.State.QUARANTINED,
                    List.of(),
                    0,
                    "",
                    "",
                    1,
                    0,
                    Optional.empty(),
                    false,
                    0,
                    List.of(),
                    List.of());

    /// A mapping in conflict.
    public static final MappingEntry MAPPING =
            new MappingEntry(
                    FullName.parse("b@h2"),
                    new MappingValue(Optional.of("db.test"), 8002, false, true),
                    "10.0.0.2",
                    Optional.of("h1"),
                    Instant.ofEpochMilli(1_763_637_188_000L),
                    List.of(
                            new MappingEntry.LosingWrite(
                                    "10.0.0.3", 8003, Optional.empty(), Instant.ofEpochMilli(1))),
                    new MappingTarget("10.0.0.2", Optional.empty()));

    /// The status of a mesh whose peers disagree.
    public static final Status DIVERGED =
            new Status(
                    ID_1,
                    false,
                    List.of(
                            new Status.Group("cafe", List.of(new Status.PeerRef(ID_1, "h1"))),
                            new Status.Group(
                                    "f00d",
                                    List.of(
                                            new Status.PeerRef(
                                                    ID_2,
                                                    "h2",
                                                    Optional.of(
                                                            new Status.Measurement(
                                                                    Duration.ofHours(1),
                                                                    72 << 20,
                                                                    Duration.ofNanos(1_250_000),
                                                                    Duration.ofMillis(-3))),
                                                    List.of(
                                                            new Status.Lag(ID_1, "h1", 4, 0),
                                                            new Status.Lag("", "", 1, 2),
                                                            new Status.Lag(ID_2, "", 0, 0)))))),
                    List.of(new Status.PeerRef("0123456789abcdef0123456789abcdef", "")),
                    new DivergenceTimes.Summary(
                            Optional.of(Duration.ofMillis(800)),
                            2,
                            Optional.of(Duration.ofMillis(1_200)),
                            Optional.of(Duration.ofMillis(2_500))));

    /// A peer that cannot reach its seed, or write a file.
    public static final Readiness NOT_JOINED =
            new Readiness(
                    false,
                    List.of(new JoinProblem("h1", "is down", "start it")),
                    true,
                    0x0102,
                    List.of(new UnwrittenFile("inetrc", "/i", "full", "old")),
                    List.of(new RefusedNode("a@b", "::1", true)),
                    false,
                    List.of(),
                    0,
                    List.of());

    private Samples() {}

    /// The readiness of a peer that has no problems, on a host that is not new.
    public static Readiness readiness(boolean joined, boolean hostsPending) {
        return new Readiness(
                joined,
                List.of(),
                hostsPending,
                0,
                List.of(),
                List.of(),
                false,
                List.of(),
                0,
                List.of());
    }

    /// The same readiness, for a host that is new to the mesh.
    public static Readiness onNewHost(Readiness it) {
        return copy(it, true, it.configurationProblems(), it.writerIds());
    }

    public static Readiness withWriterIds(Readiness it, int writerIds) {
        return copy(it, it.hostIsNew(), it.configurationProblems(), writerIds);
    }

    public static Readiness withSetAside(String file) {
        return new Readiness(
                true,
                List.of(),
                false,
                0,
                List.of(),
                List.of(),
                false,
                List.of(),
                0,
                List.of(file));
    }

    public static Readiness withProblems(Readiness it, List<ConfigurationProblem> problems) {
        return copy(it, it.hostIsNew(), problems, it.writerIds());
    }

    private static Readiness copy(
            Readiness it, boolean hostIsNew, List<ConfigurationProblem> problems, int writerIds) {
        return new Readiness(
                it.joined(),
                it.problems(),
                it.hostsPending(),
                it.hostsOmitted(),
                it.unwritten(),
                it.refused(),
                hostIsNew,
                problems,
                writerIds,
                it.setAside());
    }

    /// The same entry at a closed port of loopback.
    public static NodeEntry onLoopback(NodeEntry it) {
        return new NodeEntry(
                it.node(),
                it.hostIs(),
                "127.0.0.1",
                1,
                it.type(),
                it.source(),
                it.state(),
                it.peer(),
                it.creation(),
                it.since(),
                it.protocol(),
                it.rank());
    }

    /// Settings for all addresses, with the access rules of epmd and the default limits.
    public static EpmdSettings epmdSettings(int port) {
        return new EpmdSettings(
                port, List.of(), false, AS_EPMD, Duration.ZERO, EpmdLimits.DEFAULTS);
    }

    /// {@return [#SELF], and the orphaned hosts dead1, dead2... last heard 1, 2... minutes ago}
    public static List<PeerEntry> withDeadPeers(int count) {
        List<PeerEntry> peers = new ArrayList<>(List.of(SELF));
        for (int i = 1; i <= count; i++) {
            peers.add(
                    new PeerEntry(
                            "d%07x".formatted(i) + "0".repeat(24),
                            List.of("dead" + i),
                            PeerEntry.State.ORPHANED,
                            List.of("192.0.2." + i),
                            4369,
                            "192.0.2." + i + ":4370",
                            "0.7.0",
                            1,
                            0,
                            Optional.of(Duration.ofMinutes(i)),
                            false,
                            0,
                            List.of(),
                            List.of()));
        }
        return peers;
    }
}

package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.Namespaces;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.Report;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.PeerEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostCheckTest {
    private static final InetAddress OWN = InetAddress.ofLiteral("192.0.2.1");

    /// The ids of peers, without their last two digits.
    private static final String ID = "0".repeat(30);

    @TempDir private Path directory;

    private final FakeInspector inspector = new FakeInspector();
    private final Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
    private final List<Setting> next = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();

    @BeforeEach
    void aHealthyHost() throws IOException {
        flags.put(ConfigurationKey.HOST_NAME, "h1");
        flags.put(ConfigurationKey.DATA_DIR, directory.toString());
        Files.writeString(
                directory.resolve("identity"), "peer = %s\nincarnation = 1\n".formatted(ID + "01"));
        inspector.hosts.put("h1", OWN);
        inspector.own.add(OWN);
        inspector.atPort = peer(self("192.0.2.1"), "peers", true);
        flags.put(ConfigurationKey.REMOTE_ACCESS, "false");
        Path token = Files.writeString(Files.createTempFile(directory, "", ""), "0123456789abcdef");
        flags.put(ConfigurationKey.OPERATOR_FILE, token.toString());
    }

    @Test
    void run_allIsOk_saysSo() throws Exception {
        assertThat(wrong()).isEmpty();
        assertThat(results())
                .extracting(CheckResult::step)
                .containsExactly(
                        "host name",
                        "data-dir",
                        "operator-file",
                        "epmd port",
                        "epmd-allow",
                        "peers");
    }

    @Test
    void run_configurationChangedSinceTheStart_isWrong() throws Exception {
        next.add(new Setting("mesh-name", "epmesh", "file /etc/epmesh.conf:1"));
        next.add(new Setting("relay", "all", "default"));
        assertThat(wrong()).isEmpty();
        next.add(new Setting("gossip-port", "4380", "file /etc/epmesh.conf:2"));
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly(
                        "gossip-port is '4380' in file /etc/epmesh.conf:2, but '4370' in the"
                                + " running peer");
    }

    @Test
    void run_checkOfTheNextStart_decidesTheAdviceToRestart() throws Exception {
        next.add(new Setting("gossip-port", "4380", "file /etc/epmesh.conf:2"));
        assertThat(wrong().getFirst().advice()).startsWith("restart the peer");

        obstacles.add(new Obstacle(Obstacle.Kind.WARNING, "epmesh.service", "not checked: all"));
        assertThat(wrong().getFirst().advice()).startsWith("read below what was not checked");

        obstacles.add(new Obstacle(ConfigurationKey.KEY_FILE, "no such file"));
        assertThat(wrong().getFirst().advice()).startsWith("do not restart");
        assertThat(wrong()).extracting(CheckResult::step).contains("key-file");
    }

    @Test
    void run_cEpmdHasThePort_advisesTakeover() throws Exception {
        inspector.atPort = new PortOccupant.Epmd(3, Optional.empty());
        assertThat(wrong())
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.text())
                            .isEqualTo("an epmd is using port 4369 (registered nodes: 3)");
                    assertThat(it.advice()).contains("epmesh takeover");
                });
    }

    /// A busy peer must not look like a C epmd, which users are told to take over.
    @Test
    void run_peerThatIsTooBusy_isWrong() throws Exception {
        inspector.atPort = new PortOccupant.Unidentified("timed out");
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly("port 4369 answers EPMD requests, but no others: timed out");
    }

    @Test
    void run_epmdPortTakenOrClosed_isWrong() throws Exception {
        inspector.atPort = new PortOccupant.OtherProgram();
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly("port 4369 accepts connections, but does not answer like epmd");
        assertThat(wrong())
                .extracting(CheckResult::advice)
                .asString()
                .contains("journalctl -u epmesh", "if it is a peer");
        inspector.atPort = new PortOccupant.Nothing("Connection refused");
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly("nothing answers on port 4369: Connection refused");
    }

    @Test
    void run_hostNameUnknownOrElsewhere_isWrong() throws Exception {
        inspector.hosts.put("h1", InetAddress.ofLiteral("192.0.2.9"));
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly("'h1' is 192.0.2.9, which is not an address of this host");
        inspector.hosts.clear();
        assertThat(wrong()).as("Erlang knows its own host").isEmpty();
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        inspector.atPort =
                peer(
                        List.of(
                                entry("h1", "192.0.2.1", PeerEntry.State.UP, true),
                                entry("h2", "192.0.2.2", PeerEntry.State.UP, false)),
                        "peers",
                        true);
        assertThat(wrong()).extracting(CheckResult::text).containsExactly("'h1' does not resolve");
    }

    @Test
    void run_gossipPortTaken_isWrong() throws Exception {
        inspector.holders.put(4370, "java (pid 17)");
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly(
                        "java (pid 17) is using port 4370, so this peer cannot join a mesh");
        flags.put(ConfigurationKey.EPMD_PORT, "4370");
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly(
                        "gossip-port and epmd-port are both 4370, so this peer cannot join a mesh");
    }

    @Test
    void run_dataDirectoryMissingBeforeFirstStart_needsNoAction() throws Exception {
        inspector.atPort = new PortOccupant.Nothing("Connection refused");
        flags.put(ConfigurationKey.DATA_DIR, directory.resolve("none").toString());
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("epmd port");
        assertThat(advice()).isEmpty();
        assertThat(results()).anyMatch(it -> it.text().endsWith("none does not exist yet"));
    }

    /// A peer that could not use its directory at startup keeps a temporary identity, even if the
    /// directory is writable now.
    @Test
    void run_peerThatDoesNotUseItsDirectory_isWrong() throws Exception {
        var _ = Identity.renew(directory, new Random(1), 1);
        assertThat(wrong())
                .singleElement()
                .satisfies(it -> assertThat(it.text()).startsWith("the peer does not use "));
        Files.writeString(directory.resolve("identity"), "nonsense");
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("data-dir");
        Files.delete(directory.resolve("identity"));
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("data-dir");
    }

    @Test
    void run_operatorFileOpenToAll_isWrong() throws Exception {
        Path file = Files.writeString(directory.resolve("operator"), "0123456789abcdef");
        flags.put(ConfigurationKey.OPERATOR_FILE, file.toString());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(wrong())
                .singleElement()
                .satisfies(it -> assertThat(it.step()).isEqualTo("operator-file"))
                .satisfies(it -> assertThat(it.text()).startsWith(file.toString()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(wrong()).isEmpty();
    }

    @Test
    void run_keyOfSeeds_isCompared() throws Exception {
        Path file = directory.resolve("mesh.pem");
        MeshKey.create(file);
        flags.put(ConfigurationKey.KEY_FILE, file.toString());
        flags.put(ConfigurationKey.JOIN, "h2,h3:5,h4,h5,dns:h6");
        inspector.hosts.put("h2", InetAddress.ofLiteral("192.0.2.2"));
        inspector.hosts.put("h3", InetAddress.ofLiteral("192.0.2.3"));
        inspector.hosts.put("h4", InetAddress.ofLiteral("192.0.2.4"));
        inspector.keys.put(FakeInspector.at("192.0.2.2", 4370), Inspector.KeyResult.SAME);
        inspector.hosts.put("h6", InetAddress.ofLiteral("192.0.2.6"));
        inspector.keys.put(FakeInspector.at("192.0.2.3", 5), Inspector.KeyResult.OTHER);
        inspector.keys.put(FakeInspector.at("192.0.2.6", 4370), Inspector.KeyResult.SILENT);

        assertThat(wrong())
                .extracting(it -> it.step() + ": " + it.text())
                .containsExactly(
                        "join h3: has a different key",
                        "join h4: port 4370 of 192.0.2.4 cannot be reached",
                        "join h5: 'h5' does not resolve",
                        "join h6: port 4370 of 192.0.2.6 accepts connections, but does not respond"
                                + " to this key",
                        "peers: no other peer found, although join is set");
    }

    @Test
    void run_noKey_checksSeedsAndWarnsOfInsecureGossip() throws Exception {
        flags.put(ConfigurationKey.INSECURE_GOSSIP, "true");
        flags.put(ConfigurationKey.GOSSIP_ADDRESS, "192.0.2.1");
        flags.put(ConfigurationKey.JOIN, "h1,h2,h3,h4");
        inspector.hosts.put("h2", InetAddress.ofLiteral("192.0.2.2"));
        inspector.hosts.put("h3", InetAddress.ofLiteral("192.0.2.3"));
        inspector.open.add(FakeInspector.at("192.0.2.1", 4370));
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        inspector.hosts.put("h4", InetAddress.ofLiteral("192.0.2.4"));
        inspector.keys.put(FakeInspector.at("192.0.2.4", 4370), Inspector.KeyResult.OTHER);
        assertThat(wrong())
                .extracting(it -> it.step() + ": " + it.text())
                .containsExactly(
                        "join h3: port 4370 of 192.0.2.3 cannot be reached",
                        "join h4: has a key-file, but this host has none",
                        "peers: no other peer found, although join is set");
        assertThat(advice()).extracting(CheckResult::step).containsExactly("insecure-gossip");
    }

    /// The first host of a mesh in which all hosts have the same configuration.
    @Test
    void run_joinNamesOnlyThisHost_isOk() throws Exception {
        flags.put(ConfigurationKey.JOIN, "h1");
        flags.put(ConfigurationKey.GOSSIP_ADDRESS, "127.0.0.1");
        inspector.open.add(FakeInspector.at("192.0.2.1", 4370));
        assertThat(wrong()).isEmpty();
        flags.put(ConfigurationKey.JOIN, "multicast");
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("peers");
    }

    @Test
    void run_keyFileMissing_isWrong() throws Exception {
        flags.put(ConfigurationKey.KEY_FILE, directory.resolve("none").toString());
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("key-file");
    }

    @Test
    void run_epmdAllowAny_advisesRestrictingToPeers() throws Exception {
        inspector.atPort = peer(self("192.0.2.1"), "any", true);
        assertThat(wrong()).as("a fresh installation").isEmpty();
        assertThat(advice())
                .singleElement()
                .satisfies(it -> assertThat(it.advice()).startsWith("set epmd-allow = peers"));
    }

    @Test
    void run_orphanedPeers_areWrong() throws Exception {
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        inspector.open.add(FakeInspector.at("192.0.2.4", 4370));
        inspector.atPort =
                peer(
                        List.of(
                                entry("h1", "192.0.2.1", PeerEntry.State.UP, true),
                                entry("h2", "192.0.2.2", PeerEntry.State.UP, false),
                                entry("h3", "192.0.2.3", PeerEntry.State.ORPHANED, false),
                                entry("h4", "192.0.2.4", PeerEntry.State.ORPHANED, false),
                                entry("h5", "192.0.2.5", PeerEntry.State.LEFT, false)),
                        "peers",
                        true);
        assertThat(wrong())
                .extracting(it -> it.step() + ": " + it.text())
                .containsExactly(
                        "peer h3: 192.0.2.3:4370 cannot be reached from here: Connection refused",
                        "peer h4: is not answering, although 192.0.2.4:4370 accepts connections");
    }

    @Test
    void run_advertisesLoopback_isWrong() throws Exception {
        inspector.own.add(InetAddress.ofLiteral("127.0.0.1"));
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        inspector.atPort =
                peer(
                        List.of(
                                entry("h1", "127.0.0.1", PeerEntry.State.UP, true),
                                entry("h2", "192.0.2.2", PeerEntry.State.UP, false)),
                        "peers",
                        true);
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("advertise");
    }

    /// Behind NAT the address may be right. Then it can usually be reached from inside, too.
    @Test
    void run_advertisesUnreachableAddress_isWrong() throws Exception {
        inspector.atPort = peer(self("192.0.2.8"), "peers", true);
        assertThat(wrong())
                .extracting(CheckResult::step)
                .containsExactly("advertise", "gossip-advertise");
        inspector.open.add(FakeInspector.at("192.0.2.8", 4369));
        inspector.open.add(FakeInspector.at("192.0.2.8", 4370));
        assertThat(wrong()).isEmpty();
    }

    @Test
    void run_notConverged_isWrong() throws Exception {
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        inspector.atPort =
                peer(
                        List.of(
                                entry("h1", "192.0.2.1", PeerEntry.State.UP, true),
                                entry("h2", "192.0.2.2", PeerEntry.State.UP, false)),
                        "peers",
                        false);
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("agreement");
    }

    @Test
    void run_clockSkewAboveLimit_isWrong() throws Exception {
        inspector.atPort = clocks(Duration.ofMillis(-2_500), Duration.ofMillis(30));
        assertThat(wrong())
                .extracting(it -> it.step() + ": " + it.text())
                .containsExactly(
                        "clock of h2: is 2500 ms behind that of this host, give or take 16 ms");
        inspector.atPort = clocks(Duration.ofMillis(1_100), Duration.ofMillis(30));
        assertThat(wrong()).extracting(CheckResult::step).containsExactly("clock of h2");
    }

    @Test
    void run_clockSkewWithinMeasurementError_isOk() throws Exception {
        inspector.atPort = clocks(Duration.ofMillis(1_100), Duration.ofMillis(300));
        assertThat(wrong()).isEmpty();
        assertThat(results()).extracting(CheckResult::step).contains("clocks");
    }

    @Test
    void run_unregisteredNodesInOtherNamespaces_areListed() throws Exception {
        inspector.elsewhere.add(new Namespaces.Node(17, "known"));
        inspector.nodes.put("known@c1", Samples.LIVE);
        assertThat(wrong()).isEmpty();
        inspector.elsewhere.add(new Namespaces.Node(18, "b@c2"));
        inspector.elsewhere.add(new Namespaces.Node(19, ""));
        assertThat(wrong()).as("they may belong to another mesh").isEmpty();
        assertThat(advice())
                .filteredOn(it -> it.step().equals("networks"))
                .singleElement()
                .satisfies(it ->
                        assertThat(it.text())
                                .endsWith(": b@c2 (process 18), without a name (process 19)"));
    }

    @Test
    void run_cablePorts_haveRoomForTheNodesOfThisHost() throws Exception {
        flags.put(ConfigurationKey.RELAY, "all");
        flags.put(ConfigurationKey.CABLE_PORTS, "29000-29001");
        List<NamedPort> nodes = new ArrayList<>(List.of(node("a", 9100), node("b", 9101)));
        inspector.names.put(FakeInspector.at("127.0.0.1", 4369), nodes);
        assertThat(wrong()).isEmpty();
        assertThat(results()).extracting(CheckResult::step).contains("cable-ports");
        nodes.add(node("c", 9102));
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly(
                        "29000-29001 has only 2 of the 3 ports that this host's nodes need");
        nodes.set(2, node("c", 29_001));
        assertThat(wrong())
                .extracting(CheckResult::text)
                .containsExactly(
                        "nodes on this host listen on the relay's ports: c at 29001",
                        "29000-29001 has only 1 of the 3 ports that this host's nodes need");
    }

    @Test
    void run_halfOfTheWriterIdsAreUsed_warns() throws Exception {
        inspector.readiness = Samples.withWriterIds(inspector.readiness, 32_767);
        assertThat(results()).noneMatch(it -> it.step().equals("writers"));

        inspector.readiness = Samples.withWriterIds(inspector.readiness, 32_768);
        assertThat(advice())
                .extracting(CheckResult::text)
                .contains("the mesh has used 32768 of its 65536 writer ids");
    }

    private static NamedPort node(String name, int port) {
        return new NamedPort(new NodeName(name), port);
    }

    private PortOccupant clocks(Duration ahead, Duration roundTrip) {
        Status.Measurement told = new Status.Measurement(Duration.ofHours(1), 0, roundTrip, ahead);
        Status.Group group =
                new Status.Group(
                        "cafe",
                        List.of(
                                new Status.PeerRef("00", "h1"),
                                new Status.PeerRef("01", "h2", Optional.of(told), List.of()),
                                new Status.PeerRef("02", "h3")));
        inspector.open.add(FakeInspector.at("192.0.2.2", 4370));
        return peer(
                List.of(
                        entry("h1", "192.0.2.1", PeerEntry.State.UP, true),
                        entry("h2", "192.0.2.2", PeerEntry.State.UP, false)),
                "peers",
                new Status("00", true, List.of(group), List.of(), DivergenceTimes.Summary.NONE));
    }

    private List<CheckResult> advice() throws Exception {
        return results().stream().filter(it -> it.isOk() && !it.advice().isEmpty()).toList();
    }

    private List<CheckResult> wrong() throws Exception {
        return results().stream().filter(it -> !it.isOk()).toList();
    }

    @Test
    void run_peerWithInvalidAddress_doesNotStopOtherChecks() throws Exception {
        inspector.atPort =
                peer(
                        List.of(
                                entry("h1", "192.0.2.1", PeerEntry.State.UP, true),
                                entry("h2", "no address", PeerEntry.State.UP, false)),
                        "peers",
                        true);
        assertThat(results())
                .extracting(it -> it.step() + ": " + it.text())
                .contains(
                        "peer h2: advertises no usable address",
                        "agreement: all peers that are up agree");
    }

    @Test
    void manyDeadPeers_areSummedUpForTheText() throws Exception {
        inspector.atPort = peer(Samples.withDeadPeers(100), "peers", true);
        List<CheckResult> all = results();

        assertThat(all).filteredOn(it -> it.step().startsWith("peer dead")).hasSize(100);
        assertThat(Report.of(all).summed())
                .hasSize(all.size() - 99)
                .extracting(CheckResult::text)
                .contains("100 do not answer: dead1 dead2 dead3 dead4 dead5 and 95 more");
    }

    @Test
    void fileThatOnlyThisUserCannotUse_isNotChecked_andIsNoFailure() throws Exception {
        obstacles.add(new Obstacle(Obstacle.Kind.DENIED, "log-file", "this user cannot write"));

        assertThat(results())
                .filteredOn(it -> it.step().equals("log-file"))
                .singleElement()
                .matches(it -> it.isOk() && !it.isChecked());
    }

    private List<CheckResult> results() throws Exception {
        Configuration configuration =
                Configuration.of(
                        Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
        return new HostCheck(configuration, next, obstacles, inspector).run();
    }

    private static List<PeerEntry> self(String address) {
        return List.of(entry("h1", address, PeerEntry.State.UP, true));
    }

    private static PeerEntry entry(
            String host, String address, PeerEntry.State state, boolean self) {
        return new PeerEntry(
                ID + host.replace('h', '0'),
                List.of(host),
                state,
                List.of(address),
                4369,
                address + ":4370",
                "1",
                1,
                0,
                Optional.of(Duration.ZERO),
                self,
                0,
                List.of(),
                List.of());
    }

    private static PortOccupant peer(List<PeerEntry> peers, String allow, boolean converged) {
        return peer(
                peers,
                allow,
                new Status("00", converged, List.of(), List.of(), DivergenceTimes.Summary.NONE));
    }

    private static PortOccupant peer(List<PeerEntry> peers, String allow, Status status) {
        return new PortOccupant.Peer(
                List.of(
                        new Setting("epmd-address", "all", "default"),
                        new Setting("epmd-allow", allow, "default")),
                peers,
                status);
    }
}

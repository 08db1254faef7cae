package io.epmesh.packaging;

import static io.epmesh.base.Waits.HANG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.dns.hosts.HostsFile;
import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.base.Checkout;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.adoption.RegistrationLog;
import io.epmesh.core.adoption.SavedNode;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.mesh.FakeNetwork;
import io.epmesh.core.mesh.IdentityRenewal;
import io.epmesh.core.mesh.Replication;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.discovery.RememberedPeers;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens a data directory that each release has written. `released-data/COMMIT` is the directory,
/// and `COMMIT.txt` lists its contents. Some directories have the addresses of other peers, so the
/// test starts no network.
final class ReleasedDataTest {
    private static final Path FIXTURES =
            Checkout.ROOT.resolve("registry-node/cli/src/test/resources/released-data");

    private static final Pattern BOOT_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-.{12}");

    @TempDir private Path directory;

    @ParameterizedTest
    @MethodSource("io.epmesh.packaging.Release#all")
    void dataOfARelease_opensWhole_alsoASecondTime(Release release) throws Exception {
        try (Stream<Path> files = Files.list(FIXTURES.resolve(release.commit()))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
        String expected = Files.readString(FIXTURES.resolve(release.commit() + ".txt"));

        assertThat(contents()).isEqualTo(expected);
        assertThat(contents()).as("after this version has opened it").isEqualTo(expected);
        assertThat(directory).isDirectoryNotContaining("glob:**damaged*");
    }

    private String contents() throws Exception {
        List<String> lines = new ArrayList<>(replicated());
        new RememberedPeers(directory.resolve("peers"))
                .load()
                .forEach(it -> lines.add("address of a peer " + Addresses.text(it)));
        lines.addAll(registrations());
        lines.addAll(hostsFiles());
        return String.join("\n", lines) + "\n";
    }

    private List<String> replicated() throws Exception {
        List<Throwable> bugs = new CopyOnWriteArrayList<>();
        List<String> lines = new ArrayList<>();
        var self = new PeerDescription(4369, "1", "", List.of("reader"), List.of("192.0.2.1"));
        try (Replication replication =
                new Replication(
                        directory,
                        "epmesh",
                        new LocalNodes(self),
                        _ -> new FakeNetwork(),
                        bugs::add,
                        IdentityRenewal.Threads.create(bugs::add, _ -> HANG))) {
            replication.publish();
            NameTable table = replication.table();
            lines.add("peer " + replication.identity().peer());
            table.mappings().stream()
                    .flatMap(name -> table.mappingsOf(name).values().stream())
                    .forEach(it -> lines.add(line(it, table.snapshot())));
            rules(table.snapshot()).forEach(it -> lines.add(line(it)));
            replication.absentPeers().forEach(it -> lines.add(line(it)));
        }
        assertThat(bugs).isEmpty();
        return lines;
    }

    /// The rules that were in force at the time of the last write.
    private static List<RuleEntry> rules(Snapshot snapshot) {
        long lastWrite =
                snapshot.mappings().values().stream()
                        .mapToLong(it -> it.winner().wallMillis())
                        .max()
                        .orElseThrow();
        var now = new KnownRules.Time(0, lastWrite);
        KnownRules rules = new KnownRules();
        rules.update(snapshot, snapshot.mappings().keySet(), now);
        return rules.table(now).entries();
    }

    /// A reboot voids the registrations, so this reads them under the boot id that the file has.
    private List<String> registrations() throws IOException {
        Path file = directory.resolve("registrations.journal");
        Matcher boot = BOOT_ID.matcher(Files.readString(file, ISO_8859_1));
        assertThat(boot.find()).as("%s has a boot id", file).isTrue();
        try (RegistrationLog log = RegistrationLog.open(file, boot.group())) {
            return Stream.concat(
                            log.nodes().stream().map(ReleasedDataTest::line),
                            Stream.of("creations up to " + log.creationFloor()))
                    .toList();
        }
    }

    /// Nodes may read these files before the upgraded peer has written them again.
    private List<String> hostsFiles() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String name : List.of("hosts", "hosts.client")) {
            Path file = directory.resolve(name);
            if (Files.exists(file)) {
                var hosts = HostsFile.parse(Files.readString(file)).hosts().values();
                lines.add(name + " lists " + hosts.stream().map(ReleasedDataTest::line).toList());
            }
        }
        return lines;
    }

    private static String line(HostsFile.Host it) {
        return it.name() + " at " + it.addresses().stream().map(Addresses::text).toList();
    }

    private static String line(MappingEntry it, Snapshot snapshot) {
        return "mapping %s to %s port %d, given as %s, by %s at %s%s%s"
                .formatted(
                        it.node(),
                        it.address(),
                        it.port(),
                        it.host().orElse("-"),
                        it.writer().orElse("-"),
                        it.when(),
                        it.override() ? ", overrides" : "",
                        followedHost(it, snapshot));
    }

    private static String followedHost(MappingEntry entry, Snapshot snapshot) {
        return Stream.ofNullable(snapshot.mappings().get(NodeMapping.key(entry.node())))
                .flatMap(it -> NodeMapping.decode(it.key(), it.winner().value()).stream())
                .flatMap(it -> it.target().follows().stream())
                .map(FollowedHost::name)
                .map(", follows "::concat)
                .findAny()
                .orElse("");
    }

    private static String line(RuleEntry it) {
        return "rule %s: %s, and back %s, for %s, by %s"
                .formatted(
                        it.pair(),
                        it.lowToHigh(),
                        it.highToLow(),
                        it.remaining().map(Object::toString).orElse("ever"),
                        it.writer());
    }

    private static String line(PeerDescription it) {
        return "member %s of %s, gossip at %s, nodes at %s port %d"
                .formatted(
                        it.hosts(),
                        it.version(),
                        it.gossipAddress(),
                        it.advertise(),
                        it.epmdPort());
    }

    private static String line(SavedNode it) {
        return "registration %s port %d, creation %d, since %s"
                .formatted(it.name(), it.info().port(), it.creation(), it.since());
    }
}

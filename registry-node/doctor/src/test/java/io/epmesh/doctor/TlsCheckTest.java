package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.tls.MeshKeys;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.Inspector.Transport;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCheckTest {
    private static final String HERE = "192.0.2.1";
    private static final String THERE = "192.0.2.2";

    @TempDir private Path directory;

    private final FakeInspector inspector = new FakeInspector();
    private final Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
    private int lastPort = 9100;

    @BeforeEach
    void twoHosts() {
        flags.put(ConfigurationKey.DATA_DIR, directory.toString());
        inspector.hosts.put(HERE, InetAddress.ofLiteral(HERE));
        inspector.hosts.put(THERE, InetAddress.ofLiteral(THERE));
        inspector.own.add(InetAddress.ofLiteral(HERE));
        inspector.listed.put(Scope.LOCAL, new ArrayList<>());
        inspector.listed.put(Scope.MESH, new ArrayList<>());
    }

    @Test
    void run_clearText_countsOnlyIfOtherHostsReachIt() throws Exception {
        node("closed@h1", HERE, "127.0.0.1", Transport.CLEAR_TEXT);
        assertThat(texts()).isEmpty();
        node("open@h1", HERE, "0.0.0.0", Transport.CLEAR_TEXT);
        assertThat(texts())
                .containsExactly("nodes that accept clear text from other hosts: open@h1");
        flags.put(ConfigurationKey.RELAY, "all");
        assertThat(texts()).singleElement().asString().endsWith("closed@h1, open@h1");
    }

    @Test
    void run_clearTextWithNodeTls_namesEachNodeInTheMainPart() throws Exception {
        turnOn("rw-------");
        for (String name : List.of("a", "b", "c", "d", "e", "f")) {
            node(name + "@h1", HERE, "0.0.0.0", Transport.CLEAR_TEXT);
        }
        node("closed@h1", HERE, "127.0.0.1", Transport.CLEAR_TEXT);
        assertThat(results()).allMatch(CheckResult::isOk).noneMatch(CheckResult::isHardening);
        assertThat(texts()).anyMatch(it -> it.endsWith(": a@h1, b@h1, c@h1, d@h1, e@h1, f@h1"));
    }

    @Test
    void clearText_silentNode_isNamedAsUnchecked() {
        node("a@h1", HERE, "0.0.0.0", Transport.TLS);
        node("silent@h1", HERE, "0.0.0.0", Transport.UNKNOWN);
        NodeTransports transports = new NodeTransports(false, new NodeOwners(List.of()), inspector);
        assertThat(transports.clearText(inspector.nodes(Scope.LOCAL)))
                .extracting(CheckResult::text)
                .singleElement()
                .asString()
                .endsWith("not checked: silent@h1");
    }

    @Test
    void run_tlsHereAndClearTextElsewhere_isAMixture() throws Exception {
        node("a@h1", HERE, "0.0.0.0", Transport.TLS);
        node("silent@h2", THERE, "0.0.0.0", Transport.UNKNOWN);
        assertThat(texts())
                .containsExactly(
                        "nodes of this host with TLS: a@h1",
                        "not checked on other hosts, since they do not answer here: silent@h2");
        node("b@h2", THERE, "0.0.0.0", Transport.CLEAR_TEXT);
        assertThat(texts())
                .contains("nodes with TLS (a@h1) and without (b@h2) cannot connect to each other");
    }

    @Test
    void run_openClearTextNextToTlsOfTheSameName_isWrongWithNodeTls() throws Exception {
        node("shop@h2", THERE, "0.0.0.0", Transport.TLS);
        node("shop@h3", THERE, "0.0.0.0", Transport.CLEAR_TEXT);
        node("other@h2", THERE, "0.0.0.0", Transport.CLEAR_TEXT);
        node("shop@localhost", HERE, "127.0.0.1", Transport.CLEAR_TEXT);
        node("a@h1", HERE, "0.0.0.0", Transport.TLS);
        assertThat(results()).allMatch(CheckResult::isOk);

        turnOn("rw-------");
        assertThat(results())
                .filteredOn(it -> !it.isOk())
                .extracting(CheckResult::text)
                .singleElement()
                .asString()
                .endsWith("of the same name use TLS: shop@h3");
    }

    @Test
    void run_certificateLacksAHost_isWrong() throws Exception {
        turnOn("rw-------");
        node("a@H1", HERE, "0.0.0.0", Transport.TLS);
        assertThat(results()).allMatch(CheckResult::isOk).allMatch(it -> it.advice().isEmpty());
        node("b@shop", HERE, "0.0.0.0", Transport.TLS);
        assertThat(results())
                .filteredOn(it -> !it.isOk())
                .extracting(CheckResult::advice)
                .containsExactly("add 'shop' to host-name, and restart the peer and the node");
    }

    @Test
    void run_oneGroupReadsBothKeys_saysSo() throws Exception {
        turnOn("rw-r-----");
        assertThat(texts()).anyMatch(it -> it.contains("can read the mesh's key as well"));
    }

    @Test
    void run_releaseWithoutSsl_saysSoOnlyWithNodeTls() throws Exception {
        node("a@h1", HERE, "0.0.0.0", Transport.CLEAR_TEXT);
        inspector.withoutSsl.add(lastPort);
        assertThat(texts()).noneMatch(it -> it.contains("ssl"));
        turnOn("rw-------");
        assertThat(texts()).anyMatch(it -> it.startsWith("the release of a@h1 lacks"));
    }

    private void turnOn(String modeOfMeshKey) throws Exception {
        Path key = Files.createFile(directory.resolve("mesh.pem"));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(modeOfMeshKey));
        flags.put(ConfigurationKey.KEY_FILE, key.toString());
        flags.put(ConfigurationKey.NODE_TLS, "true");
        MeshKeys.certify(directory, "h1");
    }

    private void node(String name, String address, String bound, Transport transport) {
        int port = ++lastPort;
        NodeEntry entry =
                new NodeEntry(
                        FullName.read(name).orElseThrow(),
                        NodeEntry.HostIs.VERIFIED,
                        address,
                        port,
                        NodeEntry.Type.NORMAL,
                        NodeEntry.Source.LIVE,
                        NodeEntry.State.UP,
                        Optional.empty(),
                        OptionalLong.empty(),
                        Instant.EPOCH,
                        NodeEntry.Protocol.MODERN,
                        NodeEntry.EntryRank.SOLE);
        InetAddress listens = InetAddress.ofLiteral(bound);
        inspector.bound.put(port, List.of(listens));
        inspector.transports.put(
                new InetSocketAddress(
                        listens.isAnyLocalAddress() ? InetAddress.ofLiteral(address) : listens,
                        port),
                transport);
        inspector.listed.forEach((scope, nodes) -> {
            if (scope == Scope.MESH || address.equals(HERE)) {
                nodes.add(entry);
            }
        });
    }

    private List<String> texts() throws Exception {
        return results().stream().map(CheckResult::text).toList();
    }

    private List<CheckResult> results() throws Exception {
        CheckResults results = new CheckResults();
        Configuration configuration =
                Configuration.of(
                        Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
        new TlsCheck(configuration, new NodeOwners(List.of()), inspector, results).run();
        return results.all();
    }
}

package io.epmesh.core.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.epmd.admission.Access.AccessOperation;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.MeshState;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests who may look up and register. This host is h1; h2 and h3 have peers.
class AccessRulesTest {
    private static final InetAddress UNLISTED_HOST = InetAddress.ofLiteral("10.0.0.66");

    private final MeshState mesh = new MeshState();
    private NameTable table;
    private final PeerAddresses peers;
    private long now = 1;

    private final List<String> lines = new ArrayList<>();
    private final Logger logger = Logger.getLogger(AccessRules.class.getName());
    private final Handler handler = new Lines();

    AccessRulesTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "10.0.0.22", "2001:db8::2");
        mesh.describe(3, "10.0.0.3", "h3");
        table = mesh.table(1);
        peers = new PeerAddresses(() -> table);
    }

    @BeforeEach
    void listen() {
        logger.setLevel(Level.WARNING); // an earlier test may have changed it
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
        logger.setLevel(null);
    }

    private AccessRules rules(String lookups, String registrations) throws Exception {
        return rules(lookups, "any", registrations);
    }

    private AccessRules rules(String lookups, String readers, String registrations)
            throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.EPMD_ALLOW, lookups);
        flags.put(ConfigurationKey.MESH_READ_ALLOW, readers);
        flags.put(ConfigurationKey.REGISTER_ALLOW, registrations);
        Configuration.Epmd epmd =
                Configuration.of(
                                Sources.read(flags, Optional.empty(), Map.of()),
                                new HostFacts(
                                        List.of("h1"), List.of(), Map.of(), Path.of("/state")))
                        .epmd();
        return new AccessRules(
                epmd, peers::contains, it -> table.mappedAddresses().contains(it), () -> now);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "any | local | 10.0.0.66 | true | false",
                "local | local | 10.0.0.66 | false | false",
                "local | local | 10.0.0.2 | false | false",
                "peers | local | 10.0.0.2 | true | false",
                "peers | local | 10.0.0.22 | true | false",
                "peers | local | 2001:db8::2 | true | false",
                "peers | local | 10.0.0.66 | false | false",
                "10.0.0.64/28 | local | 10.0.0.66 | true | false",
                "peers, 10.0.0.66 | local | 10.0.0.66 | true | false",
                "local, peers | local | 10.0.0.3 | true | false",
                "any | 10.0.0.64/28 | 10.0.0.66 | true | true",
                "any | 10.0.0.64/28 | 10.0.0.2 | true | false",
                "local | local, 10.0.0.66 | 10.0.0.66 | true | true",
                "any | ::/0 | fe80::1%1 | true | false",
                "any | ::/0 | 2001:db8::9 | true | true",
            })
    void allows_eachSource_followsTheAllowLists(
            String lookups, String registrations, String source, boolean ask, boolean register)
            throws Exception {
        AccessRules rules = rules(lookups, registrations);
        InetAddress remote = InetAddress.ofLiteral(source);

        assertThat(rules.allows(AccessOperation.ASK, remote)).isEqualTo(ask);
        assertThat(rules.allows(AccessOperation.REGISTER, remote)).isEqualTo(register);
    }

    @Test
    void peers_orphaned_areAllowedUntilTheyLeave() throws Exception {
        AccessRules rules = rules("peers", "local");
        InetAddress h2 = InetAddress.ofLiteral("10.0.0.2");

        mesh.phase(2, Phase.ORPHANED);
        table = mesh.publish(table, 1);
        assertThat(rules.allows(AccessOperation.ASK, h2)).isTrue();

        mesh.phase(2, Phase.LEFT);
        table = mesh.publish(table, 1);
        assertThat(rules.allows(AccessOperation.ASK, h2)).isFalse();
        assertThat(rules.allows(AccessOperation.ASK, InetAddress.ofLiteral("10.0.0.3"))).isTrue();
    }

    @Test
    void peers_thatJoinLater_areKnownAtOnce() throws Exception {
        AccessRules rules = rules("peers", "local");
        assertThat(rules.allows(AccessOperation.ASK, UNLISTED_HOST)).isFalse();

        mesh.describe(4, "10.0.0.66", "h4");
        table = mesh.publish(table, 1);

        assertThat(rules.allows(AccessOperation.ASK, UNLISTED_HOST)).isTrue();
    }

    @Test
    void refused_sameSource_isLoggedOncePerOperation() throws Exception {
        AccessRules rules = rules("local", "local");
        for (int i = 0; i < 3; i++) {
            rules.refused(AccessOperation.ASK, UNLISTED_HOST);
            now += 1_000_000_000;
            rules.refused(AccessOperation.REGISTER, UNLISTED_HOST);
            now += 1_000_000_000;
        }
        assertThat(lines)
                .containsExactly(
                        "refused a lookup from 10.0.0.66 (to allow it, add its address or network"
                                + " to epmd-allow)",
                        "refused a registration from 10.0.0.66 (to allow it, add its address or"
                                + " network to register-allow)");
    }

    @Test
    void refused_manySources_areRateLimitedAndLoggedOnRetry() throws Exception {
        AccessRules rules = rules("local", "local");
        for (int i = 1; i <= 100; i++) {
            rules.refused(AccessOperation.ASK, InetAddress.ofLiteral("10.0.1." + i));
        }
        assertThat(lines).singleElement().asString().contains(" 10.0.1.1 ");
        now += 1_000_000_000;
        rules.refused(AccessOperation.ASK, InetAddress.ofLiteral("10.0.1.7"));
        assertThat(lines).hasSize(2).last().asString().contains(" 10.0.1.7 ");
    }

    @ParameterizedTest
    @CsvSource({
        "any,         local,       10.0.0.66, true",
        "peers,       local,       10.0.0.66, false",
        "peers,       local,       10.0.0.22, true",
        "local,       local,       10.0.0.22, false",
        "10.0.0.0/24, local,       10.0.0.66, true",
        "local,       10.0.0.0/24, 10.0.0.66, true"
    })
    void mayReadMesh_followsItsOwnKey_andLeavesLookupsAlone(
            String readers, String registrations, String source, boolean expected)
            throws Exception {
        AccessRules rules = rules("any", readers, registrations);
        InetAddress remote = InetAddress.ofLiteral(source);

        assertThat(rules.mayReadMesh(remote)).isEqualTo(expected);
        assertThat(rules.allows(AccessOperation.ASK, remote)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"peers,mapped | true", "mapped | true", "peers | false"})
    void mayReadMesh_mappedAddress_needsTheWordAndTheMapping(String readers, boolean expected)
            throws Exception {
        AccessRules rules = rules("any", readers, "local");
        assertThat(rules.mayReadMesh(UNLISTED_HOST)).isFalse();

        mesh.mapMember("db@h9", "10.0.0.66", 9100);
        table = mesh.publish(table, 1);
        assertThat(rules.mayReadMesh(UNLISTED_HOST)).isEqualTo(expected);
        assertThat(rules.mayRegister(UNLISTED_HOST)).isFalse();

        mesh.unmap("db@h9");
        table = mesh.publish(table, 1);
        assertThat(rules.mayReadMesh(UNLISTED_HOST)).isFalse();
    }

    @Test
    void admitsMeshReader_unlistedHost_isLoggedWithTheKey() throws Exception {
        assertThat(rules("any", "peers", "local").admitsMeshReader(UNLISTED_HOST)).isFalse();

        assertThat(lines)
                .containsExactly(
                        "refused a mesh session from 10.0.0.66 (to allow it, add its address or"
                                + " network to mesh-read-allow)");
    }

    private final class Lines extends Handler {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord line) {
            lines.add(formatter.formatMessage(line));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}

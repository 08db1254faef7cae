package io.epmesh.core.lookup;

import static io.epmesh.names.MeshState.assumed;
import static io.epmesh.names.MeshState.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.MeshHost;
import io.epmesh.api.config.RelayMode;
import io.epmesh.api.config.StaticPort;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.PortRange;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of lookups as tables. This host is h1 at 10.0.0.1. Its neighbour h2 has a relay, h3
/// has none, and `far` has no peer. The mesh host is `mesh`.
class ResolverTest {
    private static final Map<String, InetAddress> ADDRESSES =
            Map.of(
                    "here", InetAddress.ofLiteral("127.0.0.1"),
                    "h1", InetAddress.ofLiteral("10.0.0.1"),
                    "member", InetAddress.ofLiteral("10.0.0.2"),
                    "stranger", InetAddress.ofLiteral("10.0.0.66"),
                    "mesh", InetAddress.ofLiteral("127.77.0.1"),
                    "alias", InetAddress.ofLiteral("127.200.0.1"));

    /// The nodes that are registered with this host's EPMD server.
    private static final Map<String, Integer> REGISTERED =
            Map.of("a", 9001, "nat", 9011, "deaf", 0);

    private final MeshState mesh = new MeshState();

    ResolverTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(4369, "1", "10.0.0.2:4370", List.of("h2"), List.of("10.0.0.2"))
                        .toBuilder().relayPort(4371).build());
        mesh.describe(3, "10.0.0.3", "h3");
        REGISTERED.forEach((name, port) -> mesh.register(1, verified(name + "@h1", port)));
        mesh.register(2, verified("b@h2", 9002));
        mesh.register(2, verified("m@mesh", 9022));
        mesh.register(3, verified("c@h3", 9003));
        mesh.register(3, assumed("tls@h3", 9033));
        mesh.register(3, verified("deaf@h3", 0));
        mesh.register(3, verified("p@pod", 9043));
        mesh.map("own@h1", "10.0.0.1", 8001);
        mesh.map("away@h1", "10.0.0.9", 8002);
        mesh.map("f@far", "10.0.0.9", 8003);
        mesh.map("a@far", "10.0.0.9", 8004);
        mesh.map("named@far", "far.test", 8005);
        NodeMapping override =
                new NodeMapping(
                        FullName.parse("nat@h1"),
                        new MappingValue(Optional.empty(), 8011, true),
                        "10.0.0.1",
                        "h1",
                        Optional.empty());
        mesh.put(override.key(), override.encode());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # relay | name        | client   | asks at | leads to
                    OFF     | a           | stranger | h1      | port 9001
                    OFF     | b           | here     | here    | unknown
                    OFF     | own         | stranger | h1      | port 8001
                    OFF     | away        | here     | here    | unknown
                    OFF     | db1         | stranger | h1      | port 8100
                    OFF     | nat         | here     | here    | port 9011
                    OFF     | nat         | member   | h1      | port 8011
                    OFF     | b@h2        | here     | here    | 10.0.0.2:9002
                    OFF     | b@h2        | member   | h1      | 10.0.0.2:9002
                    OFF     | b@h2        | stranger | h1      | unknown
                    OFF     | db1@h2      | here     | here    | unknown
                    OFF     | b@          | here     | here    | unknown
                    OFF     | f           | here     | alias   | relay f@far to 10.0.0.9:8003
                    OFF     | a           | here     | alias   | relay a@far to 10.0.0.9:8004
                    OFF     | named       | here     | alias   | unknown
                    OFF     | nat         | here     | alias   | unknown
                    OFF     | f@far       | here     | alias   | 10.0.0.9:8003
                    OFF     | m           | here     | mesh    | relay m@mesh by 10.0.0.2:4371
                    OFF     | tls         | here     | mesh    | relay tls@mesh to 10.0.0.3:9033
                    OFF     | a           | here     | mesh    | unknown
                    OFF     | m@mesh      | here     | mesh    | relay m@mesh by 10.0.0.2:4371
                    OFF     | m@mesh      | here     | here    | 10.0.0.2:9022
                    OFF     | b@h2        | here     | mesh    | 10.0.0.2:9002
                    MODULE  | a           | here     | here    | port 9001
                    MODULE  | b@h2        | here     | here    | 10.0.0.2:9002
                    ALL     | a           | stranger | h1      | relay a@h1 to 10.0.0.1:9001
                    ALL     | own         | here     | here    | relay own@h1 to 127.0.0.1:8001
                    ALL     | db1         | here     | here    | relay db1@h1 to 127.0.0.1:8100
                    ALL     | deaf        | here     | here    | port 0
                    ALL     | nat         | member   | h1      | port 8011
                    ALL     | b           | here     | here    | unknown
                    ALL     | a@h1        | here     | here    | relay a@h1 to 127.0.0.1:9001
                    ALL     | b@h2        | here     | here    | relay b@h2 by 10.0.0.2:4371
                    ALL     | c@h3        | here     | here    | relay c@h3 to 10.0.0.3:9003
                    ALL     | named@far   | here     | here    | unknown
                    ALL     | b@h2        | member   | h1      | 10.0.0.2:9002
                    """)
    void epmd(RelayMode relay, String name, String client, String at, String expected) {
        Resolver resolver = resolver(relay);
        NameTable table = mesh.table(1);
        Optional<PortInfo> registered =
                Optional.ofNullable(REGISTERED.get(name)).map(PortInfo::ofErlangNode);

        Resolution resolution =
                resolver.resolve(
                        new Lookup.Epmd(
                                new NodeName(name), registered, address(client), address(at)),
                        table);

        assertThat(text(resolution)).isEqualTo(expected);
        if (!resolver.mayRedirect(address(client), address(at), table)) {
            // the server's fast path must give the same answer
            assertThat(resolution).isNotInstanceOf(Resolution.ViaRelay.class);
            registered.ifPresent(
                    it -> assertThat(resolution).isEqualTo(new Resolution.SameHost(it)));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # relay | name      | its entry     | epmesh_epmd connects to
                    OFF     | a         | 10.0.0.1:9001 | 10.0.0.1:9001
                    OFF     | away      | 10.0.0.9:8002 | 10.0.0.9:8002
                    OFF     | b         | unknown       | unknown
                    OFF     | b@h2      | 10.0.0.2:9002 | 10.0.0.2:9002
                    OFF     | db1@h2    | 10.0.0.2:8100 | 10.0.0.2:8100
                    OFF     | db1@far   | far:8100      | far:8100
                    OFF     | m@mesh    | 10.0.0.2:9022 | relay m@mesh by 10.0.0.2:4371
                    OFF     | tls@mesh  | unknown       | relay tls@mesh to 10.0.0.3:9033
                    MODULE  | a         | 10.0.0.1:9001 | relay a@h1 to 127.0.0.1:9001
                    MODULE  | b@h2      | 10.0.0.2:9002 | relay b@h2 by 10.0.0.2:4371
                    MODULE  | named@far | far.test:8005 | far.test:8005
                    MODULE  | deaf@h3   | 10.0.0.3:0    | 10.0.0.3:0
                    ALL     | c@h3      | 10.0.0.3:9003 | relay c@h3 to 10.0.0.3:9003
                    ALL     | nobody@h2 | unknown       | unknown
                    """)
    void session(RelayMode relay, String name, String entry, String connect) {
        Resolver resolver = resolver(relay);

        assertThat(text(resolver.resolve(new Lookup.Entry(name), mesh.table(1)))).isEqualTo(entry);
        assertThat(text(resolver.resolve(new Lookup.Connect(name), mesh.table(1))))
                .isEqualTo(connect);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # name         | a forwarded port leads to
                    a              | relay a@h1 to 127.0.0.1:9001
                    b@h2           | relay b@h2 by 10.0.0.2:4371
                    c@h3           | relay c@h3 to 10.0.0.3:9003
                    m@mesh         | relay m@mesh by 10.0.0.2:4371
                    tls@mesh       | relay tls@mesh to 10.0.0.3:9033
                    f@far          | relay f@far to 10.0.0.9:8003
                    db1@h2         | relay db1@h2 to 10.0.0.2:8100
                    db1@192.0.2.7  | unknown
                    any@192.0.2.7  | unknown
                    deaf@h3        | 10.0.0.3:0
                    """)
    void forward_withTheRelayOff(String name, String expected) {
        Resolution found = resolver(RelayMode.OFF).resolve(new Lookup.Forward(name), mesh.table(1));

        assertThat(text(found)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # host  | leads to
                    h1      | 10.0.0.1
                    h2      | 10.0.0.2
                    pod     | 10.0.0.3
                    far     | mappings of a f named
                    nowhere | unknown
                    """)
    void host(String name, String expected) {
        // A node's host part decides where a host name leads only if no peer and no mapping has
        // that name.
        mesh.register(3, verified("claims@h2", 9053));
        mesh.register(3, verified("f@far", 9063));
        NameTable table = mesh.table(1);
        List<PeerId> peers =
                table.descriptions().keySet().stream()
                        .filter(id -> table.hostsOf(id).contains(name))
                        .toList();

        Optional<HostLocation> location =
                HostLocator.locate(peers, HostNodes.of(table, name), table);

        assertThat(location.map(ResolverTest::text).orElse("unknown")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # peer | name       | registered from | its entry  | the relay goes
                    2      | n@10.0.0.2 |                 | 10.0.0.2   | by 10.0.0.2:4371
                    2      | n@10.0.0.2 | 172.17.0.2      | 10.0.0.2   | by 10.0.0.2:4371
                    2      | n@c0ffee   | 172.17.0.2      | 172.17.0.2 | by 10.0.0.2:4371
                    2      | n@10.6.6.6 |                 | 10.6.6.6   | by 10.0.0.2:4371
                    3      | n@10.0.0.3 | 172.17.0.2      | 10.0.0.3   | to 10.0.0.3:9100
                    3      | n@10.6.6.6 |                 | 10.6.6.6   | to 10.0.0.3:9100
                    3      | n@0.0.0.0  |                 | 10.0.0.3   | to 10.0.0.3:9100
                    """)
    void addressInAName_leadsTheRelayOnlyToTheNodesHost(
            int peer, String name, @Nullable String source, String entry, String relay) {
        mesh.register(
                peer,
                source == null ? verified(name, 9100) : MeshState.at(verified(name, 9100), source));
        Resolver resolver = resolver(RelayMode.MODULE);

        assertThat(text(resolver.resolve(new Lookup.Entry(name), mesh.table(1))))
                .isEqualTo(entry + ":9100");
        assertThat(text(resolver.resolve(new Lookup.Forward(name), mesh.table(1)))).endsWith(relay);
    }

    private Resolver resolver(RelayMode mode) {
        MeshHost meshHost = new MeshHost(List.of("mesh"), Map.of("mesh", List.of(address("mesh"))));
        return new Resolver(
                () -> "h1",
                List.of(new StaticPort(Glob.parse("db*"), 8100)),
                new Configuration.Relay(mode, Optional.of(meshHost), 0, PortRange.ANY),
                new ThisHost(
                        mesh.own(1),
                        name ->
                                Optional.ofNullable(REGISTERED.get(name))
                                        .map(port -> MeshState.verified(name + "@h1", port)),
                        local -> Optional.of("far").filter(_ -> local.equals(address("alias"))),
                        it -> it.isLoopbackAddress() || it.equals(address("h1")),
                        _ -> true,
                        address("member")::equals));
    }

    @Test
    void withDoubt_ofAnAlias_endsWithAMappingToTheNodesAddress() {
        assertThat(withDoubt("p@pod").hostAddresses()).containsExactly("10.0.0.3");
        NodeMapping explicit =
                new NodeMapping(
                        FullName.parse("p@pod"),
                        new MappingValue(Optional.of("10.0.0.3"), 9043, false),
                        "10.0.0.3",
                        "h1",
                        Optional.empty());
        mesh.put(explicit.key(), explicit.encode());
        assertThat(withDoubt("p@pod").hostAddresses()).isEmpty();
    }

    private NodeEntry withDoubt(String node) {
        NameTable table = mesh.table(1);
        return resolver(RelayMode.OFF)
                .withDoubt(table.lookup(FullName.parse(node)).orElseThrow(), table);
    }

    private static InetAddress address(String name) {
        return Objects.requireNonNull(ADDRESSES.get(name), name);
    }

    private static String text(Resolution resolution) {
        return switch (resolution) {
            case Resolution.Direct(NodeEntry entry) -> entry.address() + ":" + entry.port();
            case Resolution.SameHost(PortInfo info) -> "port " + info.port();
            case Resolution.ViaRelay(FullName node, Target.Direct(var addresses, _, _), _) ->
                    "relay %s to %s".formatted(node, Addresses.text(addresses.getFirst()));
            case Resolution.ViaRelay(FullName node, Target.Tunnelled(var tunnel), _) ->
                    "relay %s by %s".formatted(node, Addresses.text(tunnel));
            case Resolution.Unknown _ -> "unknown";
        };
    }

    private static String text(HostLocation location) {
        return switch (location) {
            case HostLocation.Relayed(String container) -> "relayed " + container;
            case HostLocation.Direct(var addresses) ->
                    addresses.stream()
                            .map(InetAddress::getHostAddress)
                            .collect(Collectors.joining(" "));
            case HostLocation.Mapped(var nodes) ->
                    nodes.stream()
                            .map(it -> it.node().name())
                            .collect(Collectors.joining(" ", "mappings of ", ""));
        };
    }
}

package io.epmesh.addon.relay;

import static io.epmesh.names.MeshState.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.MeshHost;
import io.epmesh.api.config.RelayMode;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.PortRange;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.LookupFixture;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of lookups as tables.
class RelayResolverTest extends LookupFixture {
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
        RelayResolver resolver = resolver(relay);
        NameTable table = mesh.table(1);
        Optional<PortInfo> registered =
                Optional.ofNullable(REGISTERED.get(name)).map(PortInfo::ofErlangNode);

        Route resolution =
                resolver.resolve(
                        new Lookup(new NodeName(name), registered, address(client), address(at)),
                        table);

        assertThat(text(resolution)).isEqualTo(expected);
        if (!resolver.mayRelay(address(at)) && !core().seesOverrides(address(client), table)) {
            // the server's fast path must give the same answer
            assertThat(resolution).isNotInstanceOf(Route.ViaRelay.class);
            registered.ifPresent(it ->
                    assertThat(resolution).isEqualTo(new Route.Plain(new Resolution.SameHost(it))));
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
        RelayResolver resolver = resolver(relay);

        assertThat(text(new Route.Plain(Resolver.direct(core().entry(name, mesh.table(1))))))
                .isEqualTo(entry);
        assertThat(text(resolver.connect(name, mesh.table(1)))).isEqualTo(connect);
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
        Route found = resolver(RelayMode.OFF).forward(name, mesh.table(1));

        assertThat(text(found)).isEqualTo(expected);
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
        RelayResolver resolver = resolver(RelayMode.MODULE);

        assertThat(text(new Route.Plain(Resolver.direct(core().entry(name, mesh.table(1))))))
                .isEqualTo(entry + ":9100");
        assertThat(text(resolver.forward(name, mesh.table(1)))).endsWith(relay);
    }

    private RelayResolver resolver(RelayMode mode) {
        MeshHost meshHost = new MeshHost(List.of("mesh"), Map.of("mesh", List.of(address("mesh"))));
        return new RelayResolver(
                core(), new Configuration.Relay(mode, Optional.of(meshHost), 0, PortRange.ANY));
    }

    private static String text(Route resolution) {
        return switch (resolution) {
            case Route.Plain(Resolution.Direct(NodeEntry entry)) ->
                    entry.address() + ":" + entry.port();
            case Route.Plain(Resolution.SameHost(PortInfo info)) -> "port " + info.port();
            case Route.ViaRelay(FullName node, Target.Direct(var addresses, _, _), _) ->
                    "relay %s to %s".formatted(node, Addresses.text(addresses.getFirst()));
            case Route.ViaRelay(FullName node, Target.ViaTrunk(var trunk), _) ->
                    "relay %s by %s".formatted(node, Addresses.text(trunk));
            case Route.Plain(Resolution.Unknown _) -> "unknown";
        };
    }
}

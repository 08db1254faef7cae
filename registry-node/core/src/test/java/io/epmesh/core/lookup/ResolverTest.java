package io.epmesh.core.lookup;

import static io.epmesh.names.MeshState.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `RelayResolverTest` has the tables of lookups, with the relay off and on.
class ResolverTest extends LookupFixture {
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

    @Test
    void withDoubt_ofAnAlias_endsWithAMappingToTheNodesAddress() {
        assertThat(withDoubt("p@pod").hostAddresses()).containsExactly("10.0.0.3");
        NodeMapping explicit =
                new NodeMapping(
                        FullName.parse("p@pod"),
                        new MappingValue(Optional.of("10.0.0.3"), 9043, false, false),
                        "10.0.0.3",
                        "h1",
                        Optional.empty());
        mesh.put(explicit.key(), explicit.encode());
        assertThat(withDoubt("p@pod").hostAddresses()).isEmpty();
    }

    private NodeEntry withDoubt(String node) {
        NameTable table = mesh.table(1);
        return core().withDoubt(table.lookup(FullName.parse(node)).orElseThrow(), table);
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

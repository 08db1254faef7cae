package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Snapshot;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The target that is stored for each kind of request. It is added on h1, and the peer of h3 is
/// dead. [MappingTargetTest] shows what becomes of a target when hosts change.
class TargetRulesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # node      | host      | with address | resolves to | target
                    # The name of a peer's host
                    a@h2        |           |           | 10.0.0.9  | 10.0.0.2 follows h2
                    a@web       | h2        |           | 10.1.0.2  | 10.1.0.2 follows h2 pinned
                    a@web       | h3        |           |           | 10.0.0.3 follows h3
                    a@web       | h3        |           | 127.0.1.1 | 10.0.0.3 follows h3
                    a@web       | h3        |           | 10.0.0.9  | 10.0.0.9
                    # Any other name
                    a@db        |           |           | 10.0.0.9  | 10.0.0.9 follows db
                    a@db        |           |           | 10.0.0.2  | 10.0.0.2 follows h2 pinned
                    a@db        |           |           |           | unknown
                    a@db        | localhost |           | 127.0.0.1 | 10.0.0.1 follows h1 loopback
                    a@localhost | tunnel    |           | 127.0.0.7 | 127.0.0.7
                    # An address
                    a@web       | 10.0.0.9  |           | 10.0.0.9  | 10.0.0.9
                    a@web       | 10.0.0.2  |           | 10.0.0.2  | 10.0.0.2 follows h2 pinned
                    a@web       | 10.0.0.3  |           | 10.0.0.3  | 10.0.0.3
                    a@10.0.0.2  |           |           | 10.0.0.2  | 10.0.0.2
                    a@web       | 127.0.0.1 |           | 127.0.0.1 | 127.0.0.1
                    # A node on localhost
                    a@localhost |           |           | 10.0.0.9  | 127.0.0.1
                    # The name of a peer's host, with an address
                    a@web       | h2        | 10.0.0.77 |           | 10.0.0.2 follows h2
                    a@web       | h2        | 127.0.1.1 |           | 10.0.0.2 follows h2
                    a@web       | h2        | 10.1.0.2  |           | 10.1.0.2
                    a@web       | h3        | 10.0.0.77 |           | 10.0.0.77
                    a@h2        |           | 10.0.0.77 |           | 10.0.0.77
                    a@h2        |           | 10.0.0.2  |           | 10.0.0.2 follows h2
                    # Another host, with an address
                    a@db        |           | 10.0.0.9  |           | 10.0.0.9 follows db
                    a@db        | localhost | 127.0.0.1 |           | 127.0.0.1
                    """)
    void request_getsItsTarget(
            String node,
            @Nullable String host,
            @Nullable String address,
            @Nullable String resolved,
            String expected) {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "10.1.0.2");
        mesh.describe(3, "10.0.0.3", "h3");
        mesh.phase(3, Snapshot.Phase.ORPHANED);
        MappingRequest request =
                new MappingRequest(
                        FullName.parse(node),
                        new MappingValue(Optional.ofNullable(host), 1, false, false),
                        Optional.ofNullable(address));
        Function<String, Optional<String>> resolver = _ -> Optional.ofNullable(resolved);

        Optional<MappingTarget> target =
                MappingTarget.of(request, mesh.table(1).peerHosts(), resolver, resolver);

        assertThat(target.map(TargetRulesTest::text).orElse("unknown")).isEqualTo(expected);
    }

    private static String text(MappingTarget target) {
        return target.address()
                + target.follows()
                        .map(it ->
                                " follows "
                                        + it.name()
                                        + (it.pinned().isPresent() ? " pinned" : "")
                                        + (it.loopback().isPresent() ? " loopback" : ""))
                        .orElse("");
    }
}

package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.names.MeshState;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameCheckTest {
    private final MeshState mesh = new MeshState();
    private final AtomicLong nanos = new AtomicLong();
    private final StoppedNodes stopped = new StoppedNodes(nanos::get);
    private NameTable names = NameTable.empty(MeshState.id(1));

    NameCheckTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.register(1, MeshState.assumed("a@h1", 1));
        publish();
    }

    @Test
    void unknown_assumedHostPart_acceptsOnlyNamesOfItsHost() {
        assertThat(accepted("a@127.0.0.1", "a@h1.example", "a@h11", "aa@h1"))
                .containsExactly("a@127.0.0.1", "a@h1.example");
        mesh.unregister(1, "a");
        publish();
        assertThat(accepted("a@127.0.0.1", "a@h11")).containsExactly("a@127.0.0.1");
    }

    @Test
    void unknown_stoppedNode_acceptsItsTrueNameForAnHour() {
        mesh.register(1, MeshState.verified("a@127.0.0.1", 1));
        publish();
        mesh.unregister(1, "a");
        publish();

        nanos.set(Duration.ofMinutes(59).toNanos());
        assertThat(accepted("a@127.0.0.1", "a@localhost", "a@h1")).containsExactly("a@127.0.0.1");
        nanos.set(Duration.ofMinutes(61).toNanos());
        assertThat(accepted("a@127.0.0.1")).isEmpty();
    }

    private void publish() {
        names = mesh.publish(names, 1);
        stopped.published(names);
    }

    private Stream<String> accepted(String... nodes) {
        NameCheck check = new NameCheck(names, stopped, Set.of());
        return Stream.of(nodes)
                .filter(it ->
                        check.unknown(
                                        Sides.parse(List.of(it), List.of("*")),
                                        List.of(),
                                        RuleTable.EMPTY)
                                .isEmpty());
    }
}

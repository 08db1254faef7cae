package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.Gatekeeper.Limit;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.names.MeshState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class CableGatekeeperTest {
    @Test
    void exceeded_isLogged_andCountedEachTime() {
        MeshState mesh = new MeshState();
        Resolver resolver =
                Resolvers.withoutRelay(
                        List.of(), Resolvers.host(mesh.own(1), _ -> Optional.empty()));
        List<String> lines = new ArrayList<>();
        Logger log = Logger.getLogger(CableGatekeeper.class.getName());
        log.setFilter(line -> lines.add(line.getMessage()));
        try (CableGatekeeper keeper = new CableGatekeeper(resolver, () -> mesh.table(1), false)) {
            keeper.exceeded(Limit.MEMORY, "the cable from a@h1 to b@h1");
            keeper.exceeded(Limit.MEMORY, "the cable from a@h1 to c@h1");
            assertThat(lines.getFirst()).contains("reset the cable from a@h1 to b@h1", "-Xmx");
            assertThat(keeper.resets(Limit.MEMORY)).isEqualTo(2);
            assertThat(keeper.resets(Limit.CABLES)).isZero();
        } finally {
            log.setFilter(null);
        }
    }
}

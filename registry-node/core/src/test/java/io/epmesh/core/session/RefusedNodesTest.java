package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.RefusedNode;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RefusedNodesTest {
    private static final InetAddress SOURCE = InetAddress.ofLiteral("192.0.2.1");

    private long now;
    private final RefusedNodes nodes = new RefusedNodes(() -> now);

    @Test
    void list_keepsOnlyNodesThatTryAgain() {
        nodes.refused("a@h", SOURCE, ErrorCode.TAKEN);
        nodes.refused("b@h", SOURCE, ErrorCode.NOT_ALLOWED);
        now += RefusedNodes.KEPT.toNanos() + 1;
        nodes.answered("b@h", SOURCE, Optional.of(Failure.of(ErrorCode.NOT_ALLOWED, "no")));

        assertThat(nodes.list()).containsExactly(new RefusedNode("b@h", "192.0.2.1", false));
    }

    @Test
    void refused_tooMany_dropsTheOldest() {
        for (int i = 0; i <= RefusedNodes.MAX; i++) {
            nodes.refused("a@h" + i, SOURCE, ErrorCode.TAKEN);
        }

        assertThat(nodes.list())
                .hasSize(RefusedNodes.MAX)
                .noneMatch(it -> it.node().equals("a@h0"));
    }
}

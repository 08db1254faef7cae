package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodePattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeMatcherTest {
    private final MeshState mesh = new MeshState();

    NodeMatcherTest() {
        mesh.describe(1, "10.0.0.1", "h1", "10.0.0.1");
        mesh.describe(2, "10.0.0.2", "h2", "10.0.0.2");
        mesh.register(1, MeshState.assumed("a@h1", 1));
        mesh.register(1, MeshState.assumed("twin@h1", 2));
        mesh.register(2, MeshState.assumed("twin@h2", 2));
        mesh.register(1, MeshState.verified("told@127.0.0.1", 3));
    }

    @ParameterizedTest
    @CsvSource({
        "a@h1, a@127.0.0.1, true",
        "a@127.0.0.1, a@h1, true",
        "a@h1, a@alias, true",
        "a@alias, h1, true",
        "a@h1, a*@10.*, true",
        "a@h1, 127.0.0.1, true",
        "a@h1, a@h2, false",
        "a@h1, a@h2.example, false",
        "a@h1, alias, false",
        "twin@h2, twin@10.0.0.2, true",
        "twin@h2, twin@h2.example, true",
        "twin@h2, twin@127.0.0.1, false",
        "twin@h1, twin@alias, false",
        "told@h1, told@127.0.0.1, true",
        "told@127.0.0.1, told@h1, true",
        "told@127.0.0.1, told@127.0.0.2, false",
    })
    void matches_otherHostPart_onlyIfItCanReferToSameNode(
            String end, String pattern, boolean matches) {
        assertThat(
                        new NodeMatcher(mesh.table(1), FullName.parse(end))
                                .matches(NodePattern.parse(pattern)))
                .isEqualTo(matches);
    }

    @Test
    void isAmbiguous_unknownHostPart_onlyWithSeveralCandidates() {
        assertThat(NodeMatcher.isAmbiguous(mesh.table(1), FullName.parse("twin@alias"))).isTrue();
        assertThat(NodeMatcher.isAmbiguous(mesh.table(1), FullName.parse("a@alias"))).isFalse();
    }
}

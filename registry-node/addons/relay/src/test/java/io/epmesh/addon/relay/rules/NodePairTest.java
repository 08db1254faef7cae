package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.names.NodePattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodePairTest {
    @Test
    void pair_ofEitherOrder_hasOneKey() {
        NodePair pair = NodePair.of(pattern("b@h2"), pattern("h1"));
        assertThat(pair).isEqualTo(NodePair.of(pattern("h1"), pattern("b@h2")));
        assertThat(pair.key()).isEqualTo(new Key(4, Bytes.utf8("*@h1 b@h2")));
        assertThat(NodePair.of(pair.key())).contains(pair);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a@h1", "a@h1 b@h1 c@h1", "b@h1 a@h1", "a@h1  b@h1", "a@h1 ?"})
    void pair_fromInvalidKey_isEmpty(String name) {
        assertThat(NodePair.of(new Key(4, Bytes.utf8(name)))).isEmpty();
        assertThat(NodePair.of(new Key(3, Bytes.utf8("a@h1 b@h1")))).isEmpty();
    }

    @Test
    void pair_longerThanAKey_isRefused() {
        NodePattern one = pattern("字".repeat(255) + "@" + "字".repeat(255));
        NodePattern other = pattern("本".repeat(255) + "@h1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodePair.of(one, other))
                .withMessageContaining("expected: <= 2048");
    }

    private static NodePattern pattern(String text) {
        return NodePattern.parse(text);
    }
}

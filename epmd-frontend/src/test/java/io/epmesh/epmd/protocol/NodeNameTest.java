package io.epmesh.epmd.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "a\0b", "\uD83D", "x\uDE00"})
    void construct_invalidName_throwsWithValue(String value) {
        assertThatThrownBy(() -> new NodeName(value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("node name: \"");
    }

    @Test
    void construct_256CodePoints_throws() {
        assertThat(new NodeName("😀".repeat(255)).toBytes()).hasSize(NodeName.MAX_BYTES);
        assertThatThrownBy(() -> new NodeName("x".repeat(256)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff", "78 c3", "c080", "eda080", "f09f98", "f4908080", "78 00 78"})
    void decode_malformedOrWithNul_isEmpty(String hex) {
        assertThat(decode(hex)).isEmpty();
    }

    @Test
    void decode_replacementCharacterThatWasSent_isKept() {
        assertThat(decode("78 efbfbd")).contains(new NodeName("x\ufffd"));
    }

    private static Optional<NodeName> decode(String hex) {
        byte[] bytes = Golden.hex(hex);
        return NodeName.decode(Unpooled.wrappedBuffer(bytes), 0, bytes.length);
    }

    @Test
    void printable_whiteSpaceAndControls_areQuestionMarks() {
        assertThat(new NodeName("a b\nc\u0085d\u2028é")).hasToString("a?b?c?d?é");
    }

    @Test
    void equals_differentNormalForm_differs() {
        assertThat(new NodeName("\u00e5")).isNotEqualTo(new NodeName("a\u030a"));
    }

    @Test
    void isFull_isTrueOnlyWithAtSign() {
        assertThat(new NodeName("x@host").isFull()).isTrue();
        assertThat(new NodeName("x").isFull()).isFalse();
    }
}

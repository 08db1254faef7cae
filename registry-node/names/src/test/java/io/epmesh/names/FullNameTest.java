package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FullNameTest {
    @Test
    void parse_fullName_hasBothParts() {
        assertThat(FullName.parse("räksmörgås@h1.test"))
                .isEqualTo(new FullName("räksmörgås", "h1.test"))
                .hasToString("räksmörgås@h1.test");
    }

    @Test
    void parse_partOf255CodePoints_isAccepted() {
        String longest = "🐰".repeat(255);

        assertThat(FullName.parse(longest + "@h").name()).isEqualTo(longest);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FullName.parse(longest + "a@h"))
                .withMessageEndingWith("(expected: 1..255 characters, got 256)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.200.1.1", "127.1", "::1", "localhost"})
    void hasLoopbackHost_loopback_isTrue(String host) {
        assertThat(new FullName("a", host).hasLoopbackHost()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.example.com", "127.0.0.1.example.com", "127.0.0.256"})
    void hasLoopbackHost_nameThatBeginsLikeLoopback_isFalse(String host) {
        assertThat(new FullName("a", host).hasLoopbackHost()).isFalse();
    }

    @Test
    void parse_missingAtSign_isRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FullName.parse("x"))
                .withMessage("node name: 'x' (expected: exactly one @, as in name@host)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "@",
                "a@",
                "@h",
                "a@h@i",
                "a b@h",
                "a@h\n",
                "a\u0000@h",
                "a@\ud800",
                "a\u00a0@h"
            })
    void parse_badText_isRefusedInOnePrintableLine(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FullName.parse(text))
                .withMessageContaining("(expected: ")
                .satisfies(e -> assertThat(e.getMessage()).doesNotContainPattern("\\p{Cntrl}"));
    }

    @Test
    void compareTo_ordersByHostThenName() {
        assertThat(FullName.parse("z@a")).isLessThan(FullName.parse("a@b"));
        assertThat(FullName.parse("a@b")).isLessThan(FullName.parse("b@b"));
    }
}

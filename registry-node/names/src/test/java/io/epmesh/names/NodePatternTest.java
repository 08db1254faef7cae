package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodePatternTest {
    @Test
    void parse_bareHost_matchesAllNodesOfHost() {
        assertThat(pattern("h1")).isEqualTo(pattern("*@h1"));
        assertThat(pattern("h1").isName()).isFalse();
        assertThat(pattern("h1").hasLiteralHost()).isTrue();
        assertThat(pattern("a@h*").hasLiteralHost()).isFalse();
        assertThat(pattern("a@h1").isName()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "@", "a@", "@h", "a@b@c", "a b@h"})
    void parse_invalidPattern_isRejected(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> pattern(text));
    }

    @ParameterizedTest
    @CsvSource({
        "*@h1, a@h1, true, true",
        "*@h1, a*@h1, true, true",
        "a?@h1, a*@h1, false, true",
        "a*@h1, *b@h1, false, true",
        "a*@h1, b*@h1, false, false",
        "*@h1, *@h2, false, false",
        "*@h1, x@h2*, false, false",
        "*@*, *@h1, true, true",
        "a@h1, a@h1, true, true",
        "?@h1, ab@h1, false, false",
        "??@h1, *a@h1, false, true",
        "a*c@h?, abc@h1, true, true",
    })
    void coversAndOverlaps_asExpected(String one, String other, boolean covers, boolean overlaps) {
        assertThat(pattern(one).covers(pattern(other))).isEqualTo(covers);
        assertThat(pattern(one).overlaps(pattern(other))).isEqualTo(overlaps);
        assertThat(pattern(other).overlaps(pattern(one))).isEqualTo(overlaps);
    }

    /// Tries all names of up to five letters a and b. A pattern must match all names of a pattern
    /// that it covers, and two must overlap exactly if a name fits both.
    @Test
    void coversAndOverlaps_randomPatterns_agreeWithBruteForce() {
        List<FullName> names = new ArrayList<>();
        texts("ab", 5).forEach(name -> names.add(new FullName(name, "h")));
        Random random = new Random(7);
        int covered = 0;
        for (int i = 0; i < 3_000; i++) {
            NodePattern one = pattern(random(random) + "@h");
            NodePattern other = pattern(random(random) + "@h");
            boolean meets = names.stream().anyMatch(n -> one.matches(n) && other.matches(n));
            assertThat(one.overlaps(other)).as("%s %s", one, other).isEqualTo(meets);
            if (one.covers(other)) {
                covered++;
                assertThat(names.stream().filter(other::matches).filter(n -> !one.matches(n)))
                        .as("%s covers %s", one, other)
                        .isEmpty();
            }
        }
        assertThat(covered).isGreaterThan(100);
    }

    private static NodePattern pattern(String text) {
        return NodePattern.parse(text);
    }

    private static String random(Random random) {
        StringBuilder text = new StringBuilder();
        int length = 1 + random.nextInt(4);
        for (int i = 0; i < length; i++) {
            text.append("ab*?".charAt(random.nextInt(4)));
        }
        return text.toString();
    }

    private static List<String> texts(String letters, int longest) {
        List<String> all = new ArrayList<>();
        List<String> last = List.of("");
        for (int i = 0; i < longest; i++) {
            List<String> next = new ArrayList<>();
            last.forEach(text -> letters.chars().forEach(c -> next.add(text + (char) c)));
            all.addAll(next);
            last = next;
        }
        return all;
    }
}

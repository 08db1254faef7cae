package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NaturalOrderTest {
    @Test
    void texts_numbersCountAsNumbers_ofAnyLength() {
        assertStrictlyAscending(
                List.of(
                        "",
                        "10.0.0.9",
                        "10.0.0.10",
                        "h",
                        "h-1",
                        "h0",
                        "h00",
                        "h02",
                        "h2",
                        "h2a",
                        "h02b",
                        "h10",
                        "h" + "9".repeat(30),
                        "h1" + "0".repeat(30),
                        "ha"));
    }

    /// A comparator that is not transitive makes a sort throw. The alphabet has a character on each
    /// side of the digits.
    @Test
    void texts_allShortOnes_haveOneTotalOrder() {
        List<String> all = new ArrayList<>(List.of(""));
        for (int i = 0; all.get(i).length() < 4; i++) {
            for (char next : new char[] {'-', '0', '1', '9', 'a'}) {
                all.add(all.get(i) + next);
            }
        }
        assertStrictlyAscending(NaturalOrder.sorted(all, it -> it));
    }

    private static void assertStrictlyAscending(List<String> texts) {
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            for (int k = 0; k < texts.size(); k++) {
                int order = NaturalOrder.TEXTS.compare(texts.get(i), texts.get(k));
                if (Integer.signum(order) != Integer.signum(i - k)) {
                    wrong.add(texts.get(i) + " and " + texts.get(k));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }
}

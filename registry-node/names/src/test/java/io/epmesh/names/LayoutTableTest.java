package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The tests for each value that the static method `layouts` of a subclass returns.
public abstract class LayoutTableTest {
    /// A value, its bytes in hex, and what reading them must return.
    ///
    /// @param hex a `|` marks each place where the value of an earlier release may end
    /// @param read decodes the bytes
    public record Layout(String name, Bytes value, Object expected, String hex, Reader read) {
        /// What the first `length` bytes must decode to.
        Optional<Object> expectedOfFirst(int length) {
            String mark = "(?:\\|?\\p{XDigit}){%d}\\|.*".formatted(2 * length);
            return Optional.of(expected).filter(_ -> hex.replaceAll("\\s+", "").matches(mark));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    public interface Reader {
        Optional<Object> decode(Bytes value);
    }

    @ParameterizedTest
    @MethodSource("layouts")
    protected void encode_matchesGoldenBytes(Layout layout) {
        assertThat(layout.value()).hasToString(layout.hex().replaceAll("[\\s|]+", ""));
    }

    @ParameterizedTest
    @MethodSource("layouts")
    protected void decode_whatWasEncoded_isTheSame(Layout layout) {
        assertThat(layout.read().decode(layout.value())).hasValue(layout.expected());
    }

    @ParameterizedTest
    @MethodSource("layouts")
    protected void decode_moreBytesThanKnown_ignoresThem(Layout layout) {
        byte[] longer = Arrays.copyOf(layout.value().toArray(), layout.value().length() + 3);

        assertThat(layout.read().decode(Bytes.copyOf(longer))).hasValue(layout.expected());
    }

    @ParameterizedTest
    @MethodSource("layouts")
    protected void decode_truncatedValue_isEmptyUnlessAReleaseWroteIt(Layout layout) {
        byte[] whole = layout.value().toArray();
        for (int length = 0; length < whole.length; length++) {
            assertThat(layout.read().decode(Bytes.copyOf(Arrays.copyOf(whole, length))))
                    .as("%d of %d bytes", length, whole.length)
                    .isEqualTo(layout.expectedOfFirst(length));
        }
    }

    @ParameterizedTest
    @MethodSource("layouts")
    protected void decode_randomBytes_neverThrows(Layout layout) {
        Random random = new Random(20_251_120);
        byte[] whole = layout.value().toArray();
        int read = 0;
        for (int round = 0; round < 5_000; round++) {
            byte[] mutated = whole.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            }
            read += layout.read().decode(Bytes.copyOf(mutated)).isPresent() ? 1 : 0;
            byte[] noise = new byte[random.nextInt(64)];
            random.nextBytes(noise);
            read += layout.read().decode(Bytes.copyOf(noise)).isPresent() ? 1 : 0;
        }
        assertThat(read).as("values among the mutants").isBetween(1, 9_999);
    }
}

package io.epmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CutTest {
    /// A second fix would undo a later cut between the same sides.
    @Test
    void close_twice_fixesOnce() {
        AtomicInteger fixes = new AtomicInteger();
        Cut cut = new Cut(List.of(), fixes::incrementAndGet);
        cut.close();
        cut.close();
        assertThat(fixes).hasValue(1);
    }
}

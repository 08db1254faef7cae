package io.epmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.gson.JsonObject;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CutTest {
    @Test
    void close_twice_fixesOnce() {
        AtomicInteger fixes = new AtomicInteger();
        Cut cut = new Cut(new JsonObject(), fixes::incrementAndGet);
        cut.close();
        cut.close();
        assertThat(fixes).hasValue(1);
    }

    @Test
    void close_afterAFailure_triesAgain() {
        Cut cut =
                new Cut(
                        new JsonObject(),
                        () -> {
                            throw new IllegalStateException("no peer");
                        });
        assertThatIllegalStateException().isThrownBy(cut::close);
        assertThatIllegalStateException().isThrownBy(cut::close);
    }
}

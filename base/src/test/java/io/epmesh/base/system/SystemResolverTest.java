package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SystemResolverTest {
    @Test
    void within_resolverAnswers_givesItsAnswer() {
        assertThat(SystemResolver.within(Waits.HANG, SystemResolver::resolve).apply("127.0.0.7"))
                .hasValue("127.0.0.7");
    }

    @Test
    void within_resolverHangs_hostIsUnknown() {
        var answer =
                new CompletableFuture<Optional<String>>()
                        .orTimeout(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(SystemResolver.within(Duration.ofMillis(1), _ -> answer.join()).apply("h2"))
                .isEmpty();
        assertThat(answer.complete(Optional.empty())).as("it was still waiting").isTrue();
    }
}

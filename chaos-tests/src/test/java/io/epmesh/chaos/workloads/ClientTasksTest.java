package io.epmesh.chaos.workloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pure")
class ClientTasksTest {
    private final ClientTasks tasks = new ClientTasks();

    @Test
    void join_clientEndsNormally_waitsForIt() throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        Thread.ofVirtual().start(tasks.add("h1-reader", () -> ended.set(true)));

        tasks.join();

        assertThat(ended).isTrue();
    }

    @Test
    void join_clientThrew_failsWithItsNameAndCause() {
        AssertionError failure = new AssertionError("the host is off");
        Runnable writer =
                () -> {
                    throw failure;
                };
        Thread.ofVirtual().start(tasks.add("h1-reader", () -> {}));
        Thread.ofVirtual().start(tasks.add("h2-writer", writer));

        assertThatThrownBy(tasks::join).hasMessageContaining("h2-writer").hasCause(failure);
    }
}

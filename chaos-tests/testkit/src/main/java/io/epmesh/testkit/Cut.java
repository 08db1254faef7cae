package io.epmesh.testkit;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// A rule (a cut, a partition or a delay) that lasts until it is closed. Thread-safe.
public final class Cut implements AutoCloseable {
    /// Modifies a cut. Without options, a cut holds back the data in both directions, and closes no
    /// connection.
    public enum Option {
        /// Connections are reset, so nodes notice without waiting for `net_ticktime`.
        RESET("--reset"),
        /// Only the data from the left side to the right is held back. In a partition, that is the
        /// data from an earlier group to a later one.
        ONE_WAY("--one-way");

        final String flag;

        Option(String flag) {
            this.flag = flag;
        }
    }

    private final JsonObject answer;
    private final Runnable fix;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Cut(JsonObject answer, Runnable fix) {
        this.answer = answer;
        this.fix = fix;
    }

    /// The id of the rule. It is empty for a partition that separates no nodes.
    public Optional<String> id() {
        return CableJson.ruleId(answer);
    }

    /// Warnings about where the rule had no effect when it was created, such as two nodes that had
    /// no relayed connection. The list is empty if the rule took full effect.
    public List<Remark> missed() {
        return CableJson.objects(answer, "remarks").stream().map(CableJson::remark).toList();
    }

    /// Removes this rule and no other. Does nothing if the rule has already ended or was replaced.
    /// If the call throws, you can retry it.
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            try {
                fix.run();
            } catch (RuntimeException e) {
                isClosed.set(false);
                throw e;
            }
        }
    }
}

package io.epmesh.testkit;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// A rule (a cut, a partition or a delay) that lasts until it is closed. Thread-safe.
public final class Cut implements AutoCloseable {
    /// Without options, a cut is silence in both directions.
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

    /// The id of the rule. It is empty for a partition that separates no nodes, and if the peer is
    /// too old to have ids.
    public Optional<String> id() {
        return CableJson.ruleId(answer);
    }

    /// What the rule did not reach when it was made, such as two nodes without a cable. It is empty
    /// if the rule applied to all that it names.
    public List<Remark> missed() {
        return CableJson.objects(answer, "remarks").stream().map(CableJson::remark).toList();
    }

    /// The same as [#missed], as the JSON objects of the HTTP API.
    public List<String> remarks() {
        return CableJson.objects(answer, "remarks").stream().map(JsonObject::toString).toList();
    }

    /// Ends this rule and no other. It does nothing if the rule has ended or was replaced. If it
    /// throws, you can call it again. With a peer that has no ids, it works as [PeerHandle#fix].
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

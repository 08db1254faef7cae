package io.epmesh.testkit;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// A cut or a delay that lasts until it is closed. Thread-safe.
public final class Cut implements AutoCloseable {
    /// Without options, a cut is silence in both directions.
    public enum Option {
        /// Connections are reset, so nodes notice without waiting for `net_ticktime`.
        RESET("--reset"),
        /// Only the data from the left side to the right is held back.
        ONE_WAY("--one-way");

        final String flag;

        Option(String flag) {
            this.flag = flag;
        }
    }

    private final List<String> remarks;
    private final Runnable fix;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Cut(List<String> remarks, Runnable fix) {
        this.remarks = List.copyOf(remarks);
        this.fix = fix;
    }

    /// What the order did not reach, such as two nodes without a cable, as the JSON objects of the
    /// HTTP API. It is empty if the order applied to all that it names.
    public List<String> remarks() {
        return remarks;
    }

    /// Fixes the cables between its two sides, as [PeerHandle#fix]. Later calls do nothing.
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            fix.run();
        }
    }
}

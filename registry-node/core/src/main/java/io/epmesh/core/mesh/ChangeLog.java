package io.epmesh.core.mesh;

import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Logs the changes that one caller makes to the mesh, once they are done. Thread-safe.
///
/// Each method returns the outcome of the write that it is given, after the line is logged.
public final class ChangeLog {
    /// A command's changes of mappings beyond this number are only counted, so that a large import
    /// does not displace the rest of the log.
    static final int LINES_OF_A_COMMAND = 100;

    private static final System.Logger LOG = System.getLogger(ChangeLog.class.getName());

    private final Supplier<String> caller;
    private final long maxLines;
    private long added;
    private long removed;
    private boolean isClosed;

    private ChangeLog(Supplier<String> caller, long maxLines) {
        this.caller = caller;
        this.maxLines = maxLines;
    }

    /// Creates a log with a line for each change.
    ///
    /// @param caller describes the caller, whose name may become known later; any thread calls it
    public static ChangeLog of(Supplier<String> caller) {
        return new ChangeLog(caller, Long.MAX_VALUE);
    }

    /// Creates the log of a command's session, which must be closed.
    public static ChangeLog ofCommand(String caller) {
        return new ChangeLog(() -> caller, LINES_OF_A_COMMAND);
    }

    public CompletionStage<WriteOutcome> added(
            MappingRequest request, CompletionStage<WriteOutcome> write) {
        return edited(new MappingEdits(List.of(request), List.of()), write);
    }

    public CompletionStage<WriteOutcome> removed(
            FullName node, CompletionStage<WriteOutcome> write) {
        return edited(new MappingEdits(List.of(), List.of(node)), write);
    }

    public CompletionStage<WriteOutcome> edited(
            MappingEdits edits, CompletionStage<WriteOutcome> write) {
        return ifChanged(write, () -> count(edits));
    }

    public CompletionStage<WriteOutcome> forgot(String peer, CompletionStage<WriteOutcome> write) {
        return ifChanged(write, () -> log("forgot the peer " + peer));
    }

    /// Logs the totals, if not every change had its own line.
    public synchronized void close() {
        isClosed = true;
        if (added + removed > maxLines) {
            log(
                    "added %d and removed %d mappings in total; only the first %d changes are logged"
                            .formatted(added, removed, maxLines));
        }
    }

    private synchronized void count(MappingEdits edits) {
        for (MappingRequest request : edits.additions()) {
            if (++added + removed <= maxLines) {
                log(addition(request));
            }
        }
        for (FullName node : edits.removals()) {
            if (added + ++removed <= maxLines) {
                log("removed the mapping of " + node);
            }
        }
        if (isClosed) { // the command did not wait for this write
            close();
        }
    }

    private static String addition(MappingRequest request) {
        String host = request.host().or(request::address).orElse(request.hostName());
        return "added a mapping of %s to %s%s"
                .formatted(
                        request.node(),
                        HostPort.text(host, request.port()),
                        request.override() ? " with override" : "");
    }

    private static CompletionStage<WriteOutcome> ifChanged(
            CompletionStage<WriteOutcome> write, Runnable log) {
        return write.thenApply(outcome -> {
            if (outcome instanceof WriteOutcome.Done done && done.changed()) {
                log.run();
            }
            return outcome;
        });
    }

    private void log(String change) {
        LOG.log(System.Logger.Level.INFO, "{0} {1}", caller.get(), change);
    }
}

package io.epmesh.core.mesh;

import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Logs the changes that one caller makes to the mesh, once they are done. Thread-safe.
///
/// Each method returns the outcome of the write that it is given, after the change is recorded.
public final class ChangeLog {
    /// A command's changes of mappings beyond this number are only counted, so that a large import
    /// does not displace the rest of the log.
    static final int LINES_OF_A_COMMAND = 100;

    private static final long UNLIMITED = Long.MAX_VALUE;

    private static final System.Logger LOG = System.getLogger(ChangeLog.class.getName());

    private final Supplier<String> caller;
    private final long maxLines;
    private final List<MappingRequest> postponed = new ArrayList<>();
    private long lines;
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
        return new ChangeLog(caller, UNLIMITED);
    }

    /// Creates the log of a command's session, which must be closed.
    public static ChangeLog ofCommand(String caller) {
        return new ChangeLog(() -> caller, LINES_OF_A_COMMAND);
    }

    public CompletionStage<WriteOutcome> added(
            MappingRequest request, CompletionStage<WriteOutcome> write) {
        return ifChanged(write, () -> count(List.of(request), List.of(), false));
    }

    public CompletionStage<WriteOutcome> removed(
            FullName node, CompletionStage<WriteOutcome> write) {
        return ifChanged(write, () -> count(List.of(), List.of(node), false));
    }

    /// Logs a batch. An import usually sends its removals last, but they matter most to a reader.
    /// So a command's additions get only the lines that are left when its session ends.
    public CompletionStage<WriteOutcome> edited(CompletionStage<Mesh.Edited> write) {
        return write.thenApply(it -> {
            if (it.outcome() instanceof WriteOutcome.Done) {
                count(it.changed().additions(), it.changed().removals(), maxLines != UNLIMITED);
            }
            return it.outcome();
        });
    }

    public CompletionStage<WriteOutcome> forgot(String peer, CompletionStage<WriteOutcome> write) {
        return ifChanged(write, () -> log("forgot the peer " + peer));
    }

    /// Logs the postponed additions, and the totals if not every change had its own line.
    public synchronized void close() {
        isClosed = true;
        postponed.forEach(it -> logIfRoom(addition(it)));
        postponed.clear();
        if (added + removed > maxLines) {
            log(
                    "added %d and removed %d mappings in total; only the first %d changes are logged"
                            .formatted(added, removed, maxLines));
        }
    }

    private synchronized void count(
            List<MappingRequest> additions, List<FullName> removals, boolean postponesAdditions) {
        added += additions.size();
        removed += removals.size();
        removals.forEach(node -> logIfRoom("removed the mapping of " + node));
        if (postponesAdditions) {
            additions.stream().limit(maxLines - postponed.size()).forEach(postponed::add);
        } else {
            additions.forEach(it -> logIfRoom(addition(it)));
        }
        if (isClosed) { // the command did not wait for this write
            close();
        }
    }

    private void logIfRoom(String change) {
        if (lines++ < maxLines) {
            log(change);
        }
    }

    private static String addition(MappingRequest request) {
        String host = request.host().or(request::address).orElse(request.hostName());
        return "added a mapping of %s to %s%s%s"
                .formatted(
                        request.node(),
                        HostPort.text(host, request.port()),
                        request.override() ? " with override" : "",
                        request.member() ? " as a member" : "");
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

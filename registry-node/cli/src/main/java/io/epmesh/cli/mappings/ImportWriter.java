package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.gossip.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Writes the changes of an import in batches. Not reusable.
///
/// A peer of 0.7.0 or older takes only single requests. It gets them over parallel sessions, one
/// thread each, because it syncs concurrent writes together.
final class ImportWriter {
    private static final int SESSIONS = 32;

    private final PeerOptions peer;
    private final Queue<ImportChange> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger written = new AtomicInteger();
    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

    private volatile Optional<Staleness> warning = Optional.empty();

    /// Why the import stopped.
    record Failure(int exitCode, String text) {}

    ImportWriter(PeerOptions peer) {
        this.peer = peer;
    }

    /// Writes until all changes are written, or one fails.
    Optional<Failure> run(List<ImportChange> changes, Welcome welcome) {
        waiting.addAll(changes);
        boolean takesBatches = (welcome.features() & Welcome.BATCHES) != 0;
        Runnable session = () -> inSession(takesBatches ? this::writeBatches : this::writeEach);
        Executor threads = Thread.ofPlatform().name("import").daemon()::start;
        Stream.generate(() -> CompletableFuture.runAsync(session, threads))
                .limit(Math.min(takesBatches ? 1 : SESSIONS, changes.size()))
                .toList()
                .forEach(CompletableFuture::join);
        return Optional.ofNullable(failures.peek());
    }

    /// The number of changes that the peer has acknowledged. Any thread may call this.
    int written() {
        return written.get();
    }

    /// The peer's warning that its data may be stale, if any session received one.
    Optional<Staleness> warning() {
        return warning;
    }

    private void inSession(Consumer<MeshClient> write) {
        try (MeshClient client = peer.connectToWrite()) {
            write.accept(client);
            client.warning().ifPresent(it -> warning = Optional.of(it));
        } catch (ConfigurationException e) {
            stop(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (MeshClientException e) {
            stop(PeerOptions.exitCode(e), String.valueOf(e.getMessage()));
        }
    }

    private void writeEach(MeshClient client) {
        for (ImportChange change = waiting.poll(); change != null; change = waiting.poll()) {
            writeAlone(change, client);
        }
    }

    private void writeBatches(MeshClient client) {
        while (!waiting.isEmpty()) {
            List<ImportChange> batch = new ArrayList<>();
            MappingBatch request = takeBatch(batch);
            client.extendDeadline();
            switch (client.write(MappingCalls.BATCH, request)) {
                case WriteOutcome.Done _ -> written.addAndGet(batch.size());
                case WriteOutcome.Unknown(String reason) -> unknown(batch.getFirst(), reason);
                case WriteOutcome.Refused _ -> {
                    // Nothing was written. Single requests show which change is refused.
                    for (int i = 0; i < batch.size() && failures.isEmpty(); i++) {
                        writeAlone(batch.get(i), client);
                    }
                }
            }
        }
    }

    /// Moves as many waiting changes to `batch` as fit into one request, and returns that request.
    private MappingBatch takeBatch(List<ImportChange> batch) {
        List<MappingBatch.Change> changes = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty() && changes.size() < MappingBatch.MAX_CHANGES) {
            MappingBatch.Change next = waiting.element().inBatch();
            bytes += next.bytes();
            if (bytes > MappingBatch.MAX_BYTES) {
                break;
            }
            changes.add(next);
            batch.add(waiting.remove());
        }
        return new MappingBatch(changes);
    }

    private void writeAlone(ImportChange change, MeshClient client) {
        client.extendDeadline();
        switch (change.writeAlone(client)) {
            case WriteOutcome.Done _ -> written.incrementAndGet();
            case WriteOutcome.Refused(String reason) ->
                    stop(ExitCode.NO, "%s: refused: %s".formatted(change.label(), reason));
            case WriteOutcome.Unknown(String reason) -> unknown(change, reason);
        }
    }

    private void unknown(ImportChange change, String reason) {
        stop(ExitCode.NO_PEER, "%s: outcome unknown: %s".formatted(change.label(), reason));
    }

    private void stop(int exitCode, String text) {
        failures.add(new Failure(exitCode, text));
        waiting.clear();
    }
}

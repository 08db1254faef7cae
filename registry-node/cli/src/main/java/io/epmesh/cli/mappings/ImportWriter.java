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
import io.epmesh.names.FullName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the changes of an import in batches. Not reusable.
///
/// A peer of 0.7.0 or older takes only single requests. It gets them over parallel sessions, one
/// thread each, because it syncs concurrent writes together.
final class ImportWriter {
    private static final int SESSIONS = 32;

    private final PeerOptions peer;
    private final Queue<ImportChange> waiting = new ConcurrentLinkedQueue<>();
    private final Set<FullName> written = ConcurrentHashMap.newKeySet();
    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

    private volatile Optional<Staleness> warning = Optional.empty();

    /// Why the import stopped.
    record Failure(int exitCode, String text) {
        /// Whether the peer has refused a write for the number of mappings, in the words of 0.8.0
        /// and older.
        private boolean isTooMany() {
            return exitCode == ExitCode.NO && text.matches(".*: refused: mappings: (?!.*bytes).*");
        }
    }

    ImportWriter(PeerOptions peer) {
        this.peer = peer;
    }

    /// Writes until all changes are written, or one fails.
    Optional<Failure> run(List<ImportChange> changes, Welcome welcome) {
        Optional<Failure> failure = write(changes, welcome);
        if (welcome.has(Welcome.DRY_RUNS) || failure.filter(Failure::isTooMany).isEmpty()) {
            return failure;
        }
        // The plan has checked that the number fits after the removals. An older peer cannot
        // measure bytes, so a lack of those removes nothing: the rest might still be refused.
        Map<Boolean, List<ImportChange>> byIsRemoval =
                changes.stream()
                        .filter(it -> !written.contains(it.node()))
                        .collect(Collectors.partitioningBy(ImportChange::isRemoval));
        return write(byIsRemoval.getOrDefault(true, List.of()), welcome)
                .or(() -> write(byIsRemoval.getOrDefault(false, List.of()), welcome));
    }

    private Optional<Failure> write(List<ImportChange> changes, Welcome welcome) {
        failures.clear();
        waiting.addAll(changes);
        boolean takesBatches = welcome.has(Welcome.BATCHES);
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
        return written.size();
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
            MappingBatch request = ImportChange.takeBatch(waiting, batch);
            client.extendDeadline();
            switch (client.write(MappingCalls.BATCH, request)) {
                case WriteOutcome.Done _ -> batch.forEach(it -> written.add(it.node()));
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

    private void writeAlone(ImportChange change, MeshClient client) {
        client.extendDeadline();
        switch (change.writeAlone(client)) {
            case WriteOutcome.Done _ -> written.add(change.node());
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

package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.gossip.WriteOutcome;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Writes many mappings over parallel sessions, one thread each. The peer syncs concurrent writes
/// together, whereas a single session would wait for the disk after each. Not reusable.
final class ImportWriter {
    private static final int SESSIONS = 32;

    private final PeerOptions peer;
    private final Queue<Row> waiting;
    private final AtomicInteger written = new AtomicInteger();
    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

    private volatile Optional<Staleness> warning = Optional.empty();

    /// Why the import stopped.
    record Failure(int exitCode, String text) {}

    ImportWriter(PeerOptions peer, List<Row> rows) {
        this.peer = peer;
        this.waiting = new ConcurrentLinkedQueue<>(rows);
    }

    /// Writes until all are written, or one fails.
    Optional<Failure> run() {
        Executor threads = Thread.ofPlatform().name("import").daemon()::start;
        Stream.generate(() -> CompletableFuture.runAsync(this::session, threads))
                .limit(Math.min(SESSIONS, waiting.size()))
                .toList()
                .forEach(CompletableFuture::join);
        return Optional.ofNullable(failures.peek());
    }

    /// The number of mappings that the peer has acknowledged.
    int written() {
        return written.get();
    }

    /// The peer's warning that its data may be stale, if any session received one.
    Optional<Staleness> warning() {
        return warning;
    }

    private void session() {
        try (MeshClient client = peer.connectToWrite()) {
            for (Row row = waiting.poll(); row != null; row = waiting.poll()) {
                client.extendDeadline();
                switch (client.importMapping(row.request())) {
                    case WriteOutcome.Done _ -> written.incrementAndGet();
                    case WriteOutcome.Refused(String reason) ->
                            stop(
                                    ExitCode.NO,
                                    "line %s: refused: %s".formatted(row.position(), reason));
                    case WriteOutcome.Unknown(String reason) ->
                            stop(
                                    ExitCode.NO_PEER,
                                    "line %s: outcome unknown: %s"
                                            .formatted(row.position(), reason));
                }
            }
            client.warning().ifPresent(it -> warning = Optional.of(it));
        } catch (ConfigurationException e) {
            stop(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (MeshClientException e) {
            stop(PeerOptions.exitCode(e), String.valueOf(e.getMessage()));
        }
    }

    private void stop(int exitCode, String text) {
        failures.add(new Failure(exitCode, text));
        waiting.clear();
    }
}

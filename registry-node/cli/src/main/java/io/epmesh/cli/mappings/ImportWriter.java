package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.session.Sessions;
import io.epmesh.gossip.WriteOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes the changes of an import in batches. Not reusable.
final class ImportWriter {
    private final PeerOptions peer;
    private final AtomicInteger written = new AtomicInteger();
    private Optional<Staleness> warning = Optional.empty();

    /// Why the import stopped.
    record Failure(int exitCode, String text) {}

    ImportWriter(PeerOptions peer) {
        this.peer = peer;
    }

    /// The number of changes that the peer has acknowledged. Any thread may call this.
    int written() {
        return written.get();
    }

    /// Writes until all changes are written, or one fails.
    Optional<Failure> run(List<ImportChange> changes) {
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        try (MeshClient client = peer.finder().openToWrite()) {
            Optional<Failure> failure = write(changes, MappingBatch.MAX_CHANGES, client);
            warning = client.warning();
            return failure;
        } catch (ConfigurationException e) {
            return Optional.of(new Failure(ExitCode.USAGE, String.valueOf(e.getMessage())));
        } catch (MeshClientException e) {
            return Optional.of(new Failure(Sessions.exitCode(e), String.valueOf(e.getMessage())));
        }
    }

    /// The peer's warning that its data may be stale, if it has sent one.
    Optional<Staleness> warning() {
        return warning;
    }

    private Optional<Failure> write(List<ImportChange> changes, int perBatch, MeshClient client) {
        Queue<ImportChange> waiting = new ArrayDeque<>(changes);
        Optional<Failure> failure = Optional.empty();
        while (failure.isEmpty() && !waiting.isEmpty()) {
            List<ImportChange> batch = new ArrayList<>();
            MappingBatch request = ImportChange.takeBatch(waiting, perBatch, batch);
            client.extendDeadline();
            switch (client.write(MappingCalls.BATCH, request)) {
                case WriteOutcome.Done _ -> written.addAndGet(batch.size());
                case WriteOutcome.Unknown(String reason) ->
                        failure = at(batch, ExitCode.NO_PEER, "outcome unknown: " + reason);
                // Nothing was written. Batches of one change show which change is refused.
                case WriteOutcome.Refused _ when batch.size() > 1 ->
                        failure = write(batch, 1, client);
                case WriteOutcome.Refused(String reason) ->
                        failure = at(batch, ExitCode.NO, "refused: " + reason);
            }
        }
        return failure;
    }

    private static Optional<Failure> at(List<ImportChange> batch, int exitCode, String text) {
        return Optional.of(new Failure(exitCode, batch.getFirst().label() + ": " + text));
    }
}

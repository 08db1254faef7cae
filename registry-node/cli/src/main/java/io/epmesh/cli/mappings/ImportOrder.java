package io.epmesh.cli.mappings;

import io.epmesh.api.session.MappingBatch;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MappingSpace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// Orders the writes of an import so that each stays within the mesh's limits. Removals come last,
/// so that an import that stops halfway leaves no node without a mapping. Only those whose room is
/// needed come earlier.
final class ImportOrder {
    private ImportOrder() {}

    sealed interface Result {}

    record Fits(List<ImportChange> changes) implements Result {}

    /// No order fits.
    record TooLarge(String reason) implements Result {}

    /// A change, and by how much it makes the mappings grow.
    record Measured(ImportChange change, MappingSpace growth) {}

    /// Lets the peer measure the changes, and orders them.
    ///
    /// @param changes with the removals last
    static Result ask(MeshClient client, List<ImportChange> changes) throws MeshClientException {
        Queue<ImportChange> waiting = new ArrayDeque<>(changes);
        List<Measured> measured = new ArrayList<>();
        MappingSpace room = MappingSpace.NONE;
        while (!waiting.isEmpty()) {
            List<ImportChange> batch = new ArrayList<>();
            client.extendDeadline();
            MappingGrowth answer =
                    client.ask(
                            MappingCalls.MEASURE,
                            ImportChange.takeBatch(waiting, MappingBatch.MAX_CHANGES, batch));
            room = answer.room();
            for (int i = 0; i < batch.size(); i++) {
                measured.add(new Measured(batch.get(i), answer.edits().get(i)));
            }
        }
        return of(measured, room);
    }

    static Result of(List<Measured> changes, MappingSpace room) {
        List<ImportChange> order = new ArrayList<>();
        List<Measured> growing = new ArrayList<>();
        Queue<Measured> removals = new ArrayDeque<>();
        MappingSpace left = room;
        for (Measured each : changes) {
            if (each.change().isRemoval()) {
                removals.add(each);
            } else if (each.growth().grows()) {
                growing.add(each);
            } else {
                order.add(each.change());
                left = left.minus(each.growth());
            }
        }
        MappingSpace needed = sum(growing);
        while (needed.refusal(left).isPresent() && !removals.isEmpty()) {
            Measured removal = removals.remove();
            order.add(removal.change());
            left = left.minus(removal.growth());
        }
        if (needed.refusal(left).isPresent()) {
            return new TooLarge(excess(needed.minus(left), needed));
        }
        growing.forEach(it -> order.add(it.change()));
        removals.forEach(it -> order.add(it.change()));
        return new Fits(order);
    }

    private static MappingSpace sum(List<Measured> changes) {
        return changes.stream().map(Measured::growth).reduce(MappingSpace.NONE, MappingSpace::plus);
    }

    private static String excess(MappingSpace excess, MappingSpace needed) {
        return excess.mappings() > 0 && needed.mappings() > 0
                ? tooMany(Limits.MAPPINGS + excess.mappings())
                : "the mesh's mappings would take %d bytes (expected: at most %d)"
                        .formatted(Limits.MAPPINGS_BYTES + excess.bytes(), Limits.MAPPINGS_BYTES);
    }

    static String tooMany(long mappings) {
        return "the mesh would have %d mappings (expected: at most %d)"
                .formatted(mappings, Limits.MAPPINGS);
    }
}

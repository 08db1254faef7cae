package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.survey.Reach;
import io.epmesh.gossip.survey.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Callers that wait for the state of other peers. One survey runs at a time, until all have
/// answered or time is up. Requests that arrive meanwhile share the next one, which reaches as far
/// as any of them wants. Owned by the gossip thread.
public final class PendingSurveys {
    private List<CompletableFuture<Map<PeerId, Optional<Standing>>>> asked = new ArrayList<>();
    private List<CompletableFuture<Map<PeerId, Optional<Standing>>>> waiting = new ArrayList<>();

    /// How far the next survey must reach.
    private Reach wanted = Reach.NEIGHBOURS;

    /// When the running survey ends at the latest.
    private long until;

    public void ask(
            Reach reach,
            CompletableFuture<Map<PeerId, Optional<Standing>>> answer,
            Replica replica,
            long now) {
        waiting.add(answer);
        wanted = reach == Reach.MESH ? reach : wanted;
        if (asked.isEmpty()) {
            begin(replica, now);
        }
    }

    private void begin(Replica replica, long now) {
        asked = waiting;
        waiting = new ArrayList<>();
        until = now + Survey.PATIENCE_NANOS;
        replica.survey().ask(wanted, now);
        wanted = Reach.NEIGHBOURS;
    }

    /// Time left for the running survey.
    public long dueIn(long now, long otherwise) {
        return asked.isEmpty() ? otherwise : until - now;
    }

    /// Answers the callers if the survey has ended.
    ///
    /// @return whether the next survey has begun, so that there is something to send
    public boolean answer(Replica replica, long now) {
        Survey survey = replica.survey();
        if (asked.isEmpty() || !(survey.isComplete() || now - until >= 0)) {
            return false;
        }
        var answered = asked;
        asked = List.of();
        Map<PeerId, Optional<Standing>> standings = survey.standings();
        survey.end();
        if (!waiting.isEmpty()) {
            begin(replica, now);
        }
        answered.forEach(answer -> answer.complete(standings));
        return !asked.isEmpty();
    }

    /// Fails all callers.
    public void abandon(String reason) {
        waiting.addAll(asked);
        waiting.forEach(it -> it.completeExceptionally(new UnavailableException(reason)));
        asked = List.of();
        waiting.clear();
    }
}

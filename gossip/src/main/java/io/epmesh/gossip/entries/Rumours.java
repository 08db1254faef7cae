package io.epmesh.gossip.entries;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.Witness;
import io.epmesh.gossip.wire.Outbox;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// What the neighbours must hear about a peer: that it is accused or gone, or that it is back. They
/// pass it on, so all peers hear of it. One that has said the same is not told. Owned by the gossip
/// thread.
final class Rumours {
    /// They wait this long, so that several go together.
    static final long WAIT_NANOS = 20_000_000L;

    private final Neighbours neighbours;
    private final Outbox outbox;

    /// Peers to speak of.
    private final Set<PeerId> subjects = new TreeSet<>();

    /// What was heard, and when; the latest comes last.
    private final LinkedHashMap<Word, Long> heard = new LinkedHashMap<>();

    private record Word(PeerId teller, PeerId subject, Beat beat, Set<Mark> marks) {
        static Word of(PeerId teller, OwnerLine line) {
            return new Word(teller, line.owner(), line.beat(), line.marks());
        }
    }

    Rumours(Neighbours neighbours, Outbox outbox) {
        this.neighbours = neighbours;
        this.outbox = outbox;
    }

    void add(PeerId subject) {
        subjects.add(subject);
    }

    boolean isEmpty() {
        return subjects.isEmpty();
    }

    /// Another peer has said this. Only what may have to be passed on is kept.
    void heard(PeerId teller, OwnerLine line, long now) {
        if (line.is(Mark.GONE) || subjects.contains(line.owner())) {
            heard.putLast(Word.of(teller, line), now);
        }
    }

    /// Tells each neighbour what it may not know yet.
    ///
    /// @param lines what there is to say about a peer
    void spread(Function<PeerId, Stream<OwnerLine>> lines, long now) {
        while (!heard.isEmpty() && now - heard.firstEntry().getValue() > Liveness.SILENT_NANOS) {
            heard.pollFirstEntry();
        }
        if (subjects.isEmpty()) {
            return;
        }
        List<OwnerLine> all = subjects.stream().flatMap(lines).toList();
        subjects.clear();
        for (PeerId neighbour : neighbours.forRumours()) {
            List<OwnerLine> news = new ArrayList<>(all);
            news.removeIf(line -> heard.containsKey(Word.of(neighbour, line)));
            if (!news.isEmpty()) {
                outbox.send(neighbour, new Witness(news));
            }
        }
    }
}

package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.wire.MalformedMessageException;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Witness;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.Parts;
import io.epmesh.gossip.wire.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;

/// Three living peers, a clock, and what was sent to them.
abstract class LivenessScene {
    static final long MILLI = 1_000_000L;
    static final long TICK = 50 * MILLI;
    static final PeerId SELF = new PeerId(0, 1);
    static final PeerId A = new PeerId(0, 2);
    static final PeerId B = new PeerId(0, 3);
    static final PeerId C = new PeerId(0, 4);
    static final long START = 1_000_000 * MILLI;

    final Owners owners = new Owners(SELF, 7);
    final Neighbours neighbours = new Neighbours(SELF, owners);
    final Outbox outbox =
            new Outbox(new Parts(), () -> new Header(SELF, new Beat(7, 1), 1), _ -> false);
    final Liveness liveness =
            new Liveness(owners, neighbours, outbox, new SplittableRandom(1), START);
    long now = START;

    /// A message that was sent.
    record Letter(PeerId to, Message message) {}

    @BeforeEach
    void meetThree() {
        meet(A);
        meet(B);
        meet(C);
    }

    void answersAreLate() {
        for (int i = 0; i < 30; i++) {
            liveness.ask(owner(A), now);
            now += 400 * MILLI;
            hear(A);
        }
    }

    void meet(PeerId id) {
        Owner owner = owners.meet(id, now, now).orElseThrow();
        liveness.heard(owner, new Beat(5, 1), now);
        owners.take(owner, new OwnerState(line(id, 1, Set.of(), 0), Map.of(), Verdict.NONE));
        assertThat(owner.isLiving()).isTrue();
    }

    void orphan(PeerId id) {
        owners.orphan(owner(id), now);
    }

    static OwnerLine line(PeerId id, long beat, Set<Mark> marks, long ageMillis) {
        return new OwnerLine(
                id, new Stamp(5, 1), marks, new Beat(5, beat), 1, ageMillis, Verdict.NONE);
    }

    Owner owner(PeerId id) {
        return owners.find(id).orElseThrow();
    }

    /// A peer speaks, but with no new beat.
    void hear(PeerId id) {
        liveness.heard(owner(id), owner(id).beat(), now);
    }

    void tell(PeerId teller, OwnerLine line) {
        liveness.told(teller, owner(line.owner()), line, now - line.ageMillis() * MILLI, now);
    }

    Phase phase(PeerId id) {
        return owner(id).view().phase();
    }

    void run(long millis) {
        for (long end = now + millis * MILLI; now < end; ) {
            now += TICK;
            liveness.tick(now);
        }
    }

    /// Lets time pass in which a peer does not answer a question.
    void silence(PeerId id, long millis) {
        if (!owner(id).contact().isWaitedFor()) {
            liveness.ask(owner(id), now);
        }
        run(millis);
    }

    List<Letter> drain() {
        List<Letter> letters = new ArrayList<>();
        for (Packet packet : outbox.drain()) {
            try {
                Message message = MessageCodec.decode(packet.bytes().toArray()).message();
                letters.add(new Letter(((Packet.To) packet).peer(), message));
            } catch (MalformedMessageException e) {
                throw new AssertionError(e);
            }
        }
        return letters;
    }

    static List<Letter> pings(List<Letter> letters) {
        return letters.stream().filter(letter -> letter.message() instanceof Ping).toList();
    }

    /// Each line once, no matter how many peers received it.
    static List<OwnerLine> lines(List<Letter> letters) {
        return letters.stream()
                .filter(letter -> letter.message() instanceof Witness)
                .flatMap(letter -> ((Witness) letter.message()).lines().stream())
                .distinct()
                .toList();
    }

    static List<PeerId> accused(List<Letter> letters) {
        return lines(letters).stream()
                .filter(line -> line.is(Mark.GONE))
                .map(OwnerLine::owner)
                .toList();
    }
}

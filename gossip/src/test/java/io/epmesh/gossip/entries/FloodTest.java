package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Alive;
import io.epmesh.gossip.wire.Message.News;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.Parts;
import io.epmesh.gossip.wire.Verdict;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// A peer in a mesh that is too large for all to be neighbours.
class FloodTest {
    private static final PeerId SELF = new PeerId(0, 1);

    private final Owners owners = new Owners(SELF, 7);
    private final Outbox outbox =
            new Outbox(new Parts(), () -> new Message.Header(SELF, new Beat(7, 1), 1), _ -> true);
    private final Neighbours neighbours = new Neighbours(SELF, owners);
    private final Flood flood = new Flood(SELF, owners, neighbours, outbox);
    private final News news = new News(new PeerId(0, 2), new Alive());

    FloodTest() {
        for (int i = 2; i <= 100; i++) {
            Owner owner = owners.meet(new PeerId(0, i), 0, 0).orElseThrow();
            Stamp stamp = new Stamp(1, 1);
            owners.announce(owner, stamp);
            owner.hear(new Beat(1, 1));
            owners.take(
                    owner,
                    new Message.OwnerState(
                            new Message.OwnerLine(
                                    owner.id(),
                                    stamp,
                                    Set.of(),
                                    new Beat(1, 1),
                                    1,
                                    0,
                                    Verdict.NONE),
                            HashTreePMap.empty(),
                            Verdict.NONE));
        }
    }

    private Set<PeerId> sent() {
        flood.flush();
        return outbox.drain().stream()
                .map(packet -> ((Packet.To) packet).peer())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void news_goesToTheNeighboursThatTheSenderDoesNotReach() {
        Set<PeerId> targets = new TreeSet<>(neighbours.forNewsOf(SELF));
        PeerId from = targets.iterator().next();
        flood.arrived(news, from, true);
        targets.remove(from);
        targets.removeAll(neighbours.forNewsOf(from));
        assertThat(sent()).isEqualTo(targets).isNotEmpty();
        assertThat(sent()).as("once").isEmpty();
    }

    /// A busy peer finds several copies in its queue.
    @Test
    void news_thatNeighboursHave_sendsThemNoCopy() {
        flood.arrived(news, new PeerId(0, 2), true);
        neighbours.forNewsOf(SELF).forEach(neighbour -> flood.arrived(news, neighbour, false));
        assertThat(sent()).isEmpty();
    }
}

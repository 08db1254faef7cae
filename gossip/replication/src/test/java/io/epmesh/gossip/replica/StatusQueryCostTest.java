package io.epmesh.gossip.replica;

import static io.epmesh.gossip.replica.Introductions.introduce;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.status.Difference;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// Counts the messages and the new connections of a status query, in a mesh that is too large for
/// all peers to be neighbours. A query must not open a connection to every peer.
class StatusQueryCostTest {
    private static final int PEERS = 40;
    private static final long STEP = 10_000_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final PeerId ASKER = id(20);

    private final Map<PeerId, Replica> peers = new LinkedHashMap<>();
    private final Map<PeerId, Long> tickAt = new HashMap<>();

    /// The peers that may have something to send.
    private final LinkedHashSet<PeerId> active = new LinkedHashSet<>();

    /// The pairs that have exchanged any message since the mesh came to rest.
    private final Set<Set<PeerId>> connections = new HashSet<>();

    /// Whether the network drops a message, given its receiver.
    private BiPredicate<PeerId, Message> isDropped = (_, _) -> false;

    private int messages;
    private int dials;
    private long now;

    @BeforeEach
    void formMesh() throws Exception {
        for (int i = 1; i <= PEERS; i++) {
            Replica peer = new Replica(id(i), 1, Mappings.EMPTY, new SplittableRandom(i), now);
            peer.own(HashTreePMap.singleton(X, Bytes.utf8("v")));
            peers.put(id(i), peer);
            tickAt.put(id(i), now);
            if (i > 1) {
                introduce(peer, id(i - 1), now);
            }
            run(SECOND / 10);
        }
        run(60 * SECOND);
        connections.clear();
        run(30 * SECOND);
        assertThat(peers.values().stream().map(Replica::digest).distinct()).hasSize(1);
        assertThat(messages).isZero();
    }

    @Test
    void statusQuery_ofAHealthyMesh_opensNoConnection() throws Exception {
        var statuses = query(Reach.MESH);

        assertThat(statuses).hasSize(PEERS);
        assertThat(statuses.values())
                .allSatisfy(it -> assertThat(it.flatMap(PeerReport::measurement)).isPresent());
        assertThat(dials).isZero();
        assertThat(messages).isLessThanOrEqualTo(7 * PEERS);
    }

    @Test
    void statusQuery_ofNeighbours_isOneRequestAndOneReplyEach() throws Exception {
        int neighbours = query(Reach.NEIGHBOURS).size() - 1;

        assertThat(neighbours).isBetween(2, 6);
        assertThat(messages).isEqualTo(2 * neighbours);
        assertThat(dials).isZero();
    }

    @Test
    void statusQuery_unanswered_opensFewConnectionsAndStopsSending() throws Exception {
        isDropped = (_, message) -> isQueryMessage(message);

        var statuses = query(Reach.MESH);

        assertThat(statuses.values())
                .hasSize(PEERS)
                .filteredOn(it -> it.flatMap(PeerReport::measurement).isPresent())
                .hasSize(1);
        assertThat(dials).isLessThanOrEqualTo(8);
        messages = 0;
        run(60 * SECOND);
        assertThat(messages).isZero();
    }

    @Test
    void peerThatNoPollReaches_isAskedDirectly() throws Exception {
        PeerId far = notConnected().getFirst();
        isDropped = (to, message) -> to.equals(far) && message instanceof Message.Poll;

        assertThat(query(Reach.MESH).values()).hasSize(PEERS).allMatch(Optional::isPresent);
        assertThat(dials).isEqualTo(1);
    }

    @Test
    void peersThatLackTheSameChange_allShowIt_withoutAConnection() throws Exception {
        changeUnnoticed(ASKER);

        var statuses = query(Reach.MESH).values().stream().map(Optional::orElseThrow).toList();

        // Some have pulled the change by the time they answer.
        assertThat(statuses)
                .filteredOn(it -> !it.digest().equals(peer(ASKER).digest()))
                .hasSizeGreaterThan(PEERS / 2)
                .allSatisfy(it ->
                        assertThat(it.differences())
                                .containsExactly(new Difference(Optional.of(ASKER), 1, 0)));
        assertThat(dials).isZero();
    }

    @Test
    void distantPeerThatDiffers_showsHow_overOneConnection() throws Exception {
        PeerId far = notConnected().getFirst();
        changeUnnoticed(far);

        assertThat(requireNonNull(query(Reach.MESH).get(far)).orElseThrow().differences())
                .containsExactly(new Difference(Optional.of(far), 0, 1));
        assertThat(dials).isEqualTo(1);
    }

    @Test
    void statusQuery_ofPeersThatAllDiffer_opensFewConnections() throws Exception {
        notConnected().forEach(this::changeUnnoticed);

        assertThat(query(Reach.MESH).values()).hasSize(PEERS).allMatch(Optional::isPresent);
        assertThat(dials).isBetween(1, 4);
    }

    private List<PeerId> notConnected() {
        return peers.keySet().stream()
                .filter(it -> !it.equals(ASKER) && !connections.contains(Set.of(ASKER, it)))
                .toList();
    }

    private void changeUnnoticed(PeerId owner) {
        peer(owner).own(HashTreePMap.empty());
        peer(owner).ready();
    }

    private Map<PeerId, Optional<PeerReport>> query(Reach reach) throws Exception {
        CompletableFuture<Map<PeerId, Optional<PeerReport>>> result = new CompletableFuture<>();
        peer(ASKER).statusQueries().start(reach, result, now);
        active.add(ASKER);
        deliver();
        peer(ASKER).statusQueries().completeFinished(now);
        for (long end = now + StatusQueryProtocol.TIMEOUT_NANOS; now < end && !result.isDone(); ) {
            run(STEP);
            peer(ASKER).statusQueries().completeFinished(now);
        }
        assertThat(result).isDone();
        return result.join();
    }

    private void run(long nanos) {
        for (long end = now + nanos; now < end; ) {
            now += STEP;
            peers.forEach((id, peer) -> {
                if (now >= requireNonNull(tickAt.get(id))) {
                    peer.tick(now, now);
                    active.add(id);
                }
            });
            deliver();
        }
    }

    /// Delivers packets, in no time, until there are none.
    private void deliver() {
        while (!active.isEmpty()) {
            PeerId from = active.removeFirst();
            tickAt.put(from, peer(from).nextTick(now));
            for (Packet packet : peer(from).ready().packets()) {
                switch (packet) {
                    case Packet.To it -> deliver(from, it.peer(), it.bytes().toArray());
                    case Packet.ToIncarnation it -> deliver(from, it.peer(), it.bytes().toArray());
                    case Packet.ToUnoccupied _ -> {}
                }
            }
        }
    }

    private void deliver(PeerId from, PeerId to, byte[] bytes) {
        Message message = MessageCodec.decode(bytes).message();
        List<Message> all =
                message instanceof Message.Bundle bundle ? bundle.messages() : List.of(message);
        int queryMessages = (int) all.stream().filter(StatusQueryCostTest::isQueryMessage).count();
        messages += queryMessages;
        if (connections.add(Set.of(from, to)) && queryMessages > 0) {
            dials++;
        }
        if (all.stream().noneMatch(it -> isDropped.test(to, it))) {
            peer(to).received(bytes, now);
            active.add(to);
        }
    }

    private static boolean isQueryMessage(Message message) {
        return message instanceof Message.Poll
                || message instanceof Message.PollAnswer
                || (message instanceof Message.Summary summary && summary.nonce().isPresent());
    }

    private Replica peer(PeerId id) {
        return requireNonNull(peers.get(id));
    }

    private static PeerId id(int number) {
        return new PeerId(number, number);
    }
}

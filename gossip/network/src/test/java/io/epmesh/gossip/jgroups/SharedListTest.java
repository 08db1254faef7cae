package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.Source;
import io.epmesh.gossip.transport.Destination;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.View;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Peers that share a real directory, in manual time.
class SharedListTest {
    @TempDir Path directory;

    private final Map<Integer, SharedList> lists = new HashMap<>();
    private final Map<Integer, View> views = new HashMap<>();
    private long now;

    private static InetSocketAddress place(int number) {
        return new InetSocketAddress(
                InetAddress.ofLiteral(number % 2 == 0 ? "::1" : "127.0.0.1"), number);
    }

    private static Address address(int number) {
        return PeerAddress.of(new Destination(new PeerId(0, number), 1, place(number)));
    }

    /// Returns the list of the peer `members[0]`, and sets its view to `members`.
    private SharedList peer(int... members) {
        views.put(
                members[0],
                new View(
                        address(members[0]),
                        1,
                        IntStream.of(members).mapToObj(SharedListTest::address).toList()));
        return lists.computeIfAbsent(
                members[0],
                it ->
                        new SharedList(
                                new FilePing(directory, "../m", new PeerId(0, it)),
                                () -> Objects.requireNonNull(views.get(it)),
                                () -> now));
    }

    private Path listDirectory() throws IOException {
        return Files.createDirectories(directory.resolve("%2E.%2Fm"));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(listDirectory())) {
            return all.map(it -> it.getFileName().toString().replaceFirst("^0+", "")).toList();
        }
    }

    @Test
    void partitions_findEachOther_thenOneCoordinatorListsAll() throws IOException {
        assertThat(peer(2).find().addresses()).isEmpty();
        assertThat(peer(1).find().addresses()).containsExactly(place(2));
        peer(1, 2).find();
        peer(2, 1).find();
        assertThat(files()).containsExactly("1.list");
        assertThat(peer(1, 2).intervals()).isOne();
        assertThat(peer(2, 1).intervals()).isGreaterThan(1);
        assertThat(peer(3).find().addresses()).containsExactly(place(1), place(2));
    }

    @Test
    void coordinator_dead_isReplacedAndRemovedAfterItsExpiry() throws IOException {
        peer(1, 2).find();
        peer(2, 1).find();
        assertThat(peer(2).intervals()).isOne();
        peer(2).find();
        assertThat(files()).containsExactlyInAnyOrder("1.list", "2.list");
        now += SharedList.EXPIRY.toNanos() + 1;
        peer(2).find();
        assertThat(files()).containsExactly("2.list");
    }

    @Test
    void lowestMember_withoutThisSource_isListedByAnother() throws IOException {
        peer(2, 1).find();
        assertThat(peer(3).find().addresses()).contains(place(1));
    }

    @Test
    void deadEntries_tenThousand_comeAfterANewcomerAndAreRemoved() throws IOException {
        Files.write(
                listDirectory().resolve("dead.list"),
                IntStream.range(100, 10_100)
                        .mapToObj(i -> "x %s 127.0.0.1:%d F".formatted(new UUID(1, i), i))
                        .toList());
        assertThat(peer(1).find().warning()).isEmpty();
        peer(2).find();
        now += SharedList.EXPIRY.toNanos() + 1;
        assertThat(peer(1).find().addresses()).startsWith(place(2));
        assertThat(files()).containsExactlyInAnyOrder("1.list", "2.list");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:1", "127.0.0.256:1", "127.0.0.1:65536", "\0ÿ", ""})
    void garbage_isNamedAndKept_andHidesNoPeer(String address) throws IOException {
        Files.writeString(
                listDirectory().resolve("bad.list"),
                "x %s %s T\n".formatted(new UUID(1, 1), address));
        peer(1).find();
        Source.Found found = peer(2).find();
        assertThat(found.addresses()).containsExactly(place(1));
        assertThat(found.warning().orElseThrow()).contains("bad.list");
        assertThat(files()).contains("bad.list");
    }
}

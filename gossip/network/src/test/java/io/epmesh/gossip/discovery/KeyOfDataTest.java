package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.KeySource;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a peer remembers which key its data belongs to, and when it reports a replaced key.
class KeyOfDataTest {
    private static final InetSocketAddress OWN = new InetSocketAddress("192.0.2.1", 4370);
    private static final InetSocketAddress OTHER = new InetSocketAddress("192.0.2.2", 4370);
    private static final PeerId OTHER_ID = new PeerId(2, 2);
    private static final String SEED = "192.0.2.8";
    private static final String OTHER_SEED = "192.0.2.9";

    @TempDir Path directory;
    private boolean isReplaced;

    @BeforeEach
    void createKeys() throws IOException {
        MeshKey.create(directory.resolve("old"));
        MeshKey.create(directory.resolve("new"));
    }

    @Test
    void firstKey_andEachOtherOne_isReportedOnce_evenOnALonePeer() throws Exception {
        for (String key : List.of("old", "new", "old")) {
            start(SEED, key);
            assertThat(isReplaced).isTrue();
            start(SEED, key);
            assertThat(isReplaced).isFalse();
        }
    }

    @Test
    void keyOfARunningPeer_isReported_butNotAgainAtTheNextStart() throws Exception {
        change(meetOther(start(SEED, "old")), "new");
        assertThat(isReplaced).isTrue();

        assertThat(start(OTHER_SEED, "new").rememberedHosts()).containsExactly(OTHER.getAddress());
        assertThat(isReplaced).isFalse();
    }

    @Test
    void keyChangedInThreeSteps_isNeverReplaced() throws Exception {
        PeerSearch search = start(SEED, "old");
        for (String step : List.of(concat("old", "new"), concat("new", "old"), "new")) {
            change(search, step);
            assertThat(isReplaced).as(step).isFalse();
        }
    }

    @Test
    void fileOfAnOlderRelease_identifiesTheKeyByItsPeers() throws Exception {
        meetOther(start(SEED, "old"));
        Path file = directory.resolve("peers");
        Files.write(
                file,
                Files.readAllLines(file).stream().filter(it -> !it.startsWith("data ")).toList());

        start(SEED, "old");
        assertThat(isReplaced).isFalse();
    }

    @Test
    void dataLine_withTheHashOfJoin_isRead() throws Exception {
        start(SEED, "old");
        Path file = directory.resolve("peers");
        Files.writeString(file, Files.readString(file).replaceFirst("(data \\w+)", "$1 5e0c11d"));

        start(SEED, "old");
        assertThat(isReplaced).isFalse();
    }

    private String concat(String first, String second) throws IOException {
        Path both = Files.createTempFile(directory, first + "-" + second, "");
        Files.writeString(
                both,
                Files.readString(directory.resolve(first))
                        + Files.readString(directory.resolve(second)));
        return both.toString();
    }

    private static PeerSearch meetOther(PeerSearch search) {
        search.book().learn(OTHER_ID, 1, OTHER);
        search.book().view(Set.of(OTHER_ID));
        search.review();
        return search;
    }

    /// With a literal address in `join`, a search has no thread to close.
    private PeerSearch start(String seed, String key) throws Exception {
        var join =
                new NetworkSettings.Join(
                        List.of(new JoinTarget.Peer(seed, 4370, OptionalInt.empty())),
                        Optional.of(directory.resolve("peers")));
        var place = new NetworkSettings.Place(OWN.getAddress(), OWN.getPort(), Optional.empty());
        var source = Optional.of(KeySource.of(directory.resolve(key)));
        var settings = new NetworkSettings("test", new PeerId(1, 1), 1, () -> place, join, source);
        PeerSearch search = new PeerSearch(settings, Waits.HANG, Waits.HANG, () -> 0);
        search.start();
        change(search, key);
        search.listens(OWN, OWN);
        return search;
    }

    private void change(PeerSearch search, String key) throws IOException {
        isReplaced = false;
        search.changeKey(MeshKey.read(directory.resolve(key)), new KeyListener());
    }

    private final class KeyListener implements Network.Listener {
        @Override
        public void keyReplaced() {
            isReplaced = true;
        }

        @Override
        public void listening() {}

        @Override
        public void received(byte[] message) {}

        @Override
        public void connecting(PeerId peer) {}

        @Override
        public void unreachable(PeerId peer) {}

        @Override
        public void disconnected(PeerId peer) {}

        @Override
        public void connectionRefused(PeerId peer, long incarnation) {}
    }
}

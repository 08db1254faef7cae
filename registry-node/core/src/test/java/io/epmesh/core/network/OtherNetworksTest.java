package io.epmesh.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherNetworksTest {
    private static final InetAddress LAN = InetAddress.ofLiteral("10.0.0.2");
    private static final InetAddress VPN = InetAddress.ofLiteral("10.8.0.2");

    @TempDir private Path directory;

    @Test
    void addressOfAVpnThatIsDown_staysAlsoAfterARestart() {
        OtherNetworks networks = new OtherNetworks(directory);

        assertThat(networks.update(List.of(LAN, VPN), List.of(LAN))).containsExactly("10.8.0.2");
        assertThat(networks.update(List.of(LAN), List.of(LAN))).containsExactly("10.8.0.2");
        assertThat(new OtherNetworks(directory).update(List.of(LAN), List.of(LAN)))
                .containsExactly("10.8.0.2");
    }

    @Test
    void hostThatMoves_keepsNeitherOfItsAdvertisedAddresses() {
        OtherNetworks networks = new OtherNetworks(directory);
        InetAddress moved = InetAddress.ofLiteral("10.0.0.3");
        networks.update(List.of(LAN, moved), List.of(LAN));

        assertThat(networks.update(List.of(moved), List.of(moved))).isEmpty();
    }

    @Test
    void manyTemporaryAddresses_doNotDisplaceOneThatIsInUse() {
        OtherNetworks networks = new OtherNetworks(directory);
        List<String> last = List.of();
        for (int i = 1; i <= 100; i++) {
            InetAddress temporary = InetAddress.ofLiteral("172.18.0." + i);
            last = networks.update(List.of(LAN, VPN, temporary), List.of(LAN));
        }

        assertThat(last).hasSize(OtherNetworks.MAX_ADDRESSES).contains("10.8.0.2", "172.18.0.100");
    }

    @Test
    void failedWrite_isReported_andRetried() throws IOException {
        Path missing = directory.resolve("missing");
        OtherNetworks networks = new OtherNetworks(missing);
        networks.update(List.of(VPN), List.of(LAN));
        assertThat(networks.unwritten()).isPresent();

        Files.createDirectory(missing);
        networks.update(List.of(VPN), List.of(LAN));
        assertThat(networks.unwritten()).isEmpty();
        assertThat(missing.resolve("addresses")).hasContent("10.8.0.2");
    }
}

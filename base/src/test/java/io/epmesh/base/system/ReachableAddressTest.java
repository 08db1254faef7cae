package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Simulates a host with a Docker bridge, whose address is the same on every host, and a second
/// interface that leads to the other hosts.
class ReachableAddressTest {
    private static final InetAddress LOOPBACK = address("127.0.0.1");
    private static final InetAddress BRIDGE = address("172.17.0.1");
    private static final InetAddress HERE = address("10.0.0.1");
    private static final InetAddress ELSEWHERE = address("10.0.0.2");

    private final Map<InetAddress, String> interfaces = new HashMap<>(Map.of(BRIDGE, "docker0"));
    private final Map<InetAddress, InetAddress> sources = new HashMap<>();
    private final List<InetAddress> known = new ArrayList<>();
    private final ReachableAddress address =
            new ReachableAddress(
                    LOOPBACK,
                    () -> known,
                    new ReachableAddress.RoutingTable() {
                        @Override
                        public Optional<String> interfaceOf(InetAddress own) {
                            return Optional.ofNullable(interfaces.get(own));
                        }

                        @Override
                        public Optional<InetAddress> sourceTo(InetAddress remote) {
                            return Optional.ofNullable(sources.get(remote));
                        }

                        @Override
                        public List<InetAddress> own() {
                            return interfaces.keySet().stream().sorted(ORDER).toList();
                        }
                    });

    private static final java.util.Comparator<InetAddress> ORDER =
            java.util.Comparator.comparing(InetAddress::getHostAddress).reversed();

    private static InetAddress address(String literal) {
        return InetAddress.ofLiteral(literal);
    }

    private void connect(InetAddress own) {
        interfaces.put(own, "eth0");
        sources.put(ELSEWHERE, own);
    }

    @Test
    void find_remoteSeed_prefersRouteSourceToMainAddress() {
        connect(HERE);
        known.addAll(List.of(HERE, ELSEWHERE));

        assertThat(address.find()).isEqualTo(HERE);
        assertThat(address.find()).isEqualTo(HERE);
    }

    @Test
    void find_beforeTheNetworkIsThere_waitsForIt() {
        known.add(ELSEWHERE);
        assertThat(address.find()).isEqualTo(LOOPBACK);

        connect(HERE);
        assertThat(address.find()).isEqualTo(HERE);
    }

    @Test
    void find_addressChanges_keepsOldAddressUntilNewOneExists() {
        known.add(ELSEWHERE);
        connect(HERE);
        assertThat(address.find()).isEqualTo(HERE);

        interfaces.remove(HERE);
        sources.clear();
        assertThat(address.find()).as("unplugged").isEqualTo(HERE);
        connect(address("10.0.0.9"));
        assertThat(address.find()).isEqualTo(address("10.0.0.9"));
    }

    /// IPv6 hosts get a new address for outgoing connections every day.
    @Test
    void find_newAddressInTheSameIpv6Network_changesNothing() {
        known.add(ELSEWHERE);
        connect(address("fd00::1"));
        assertThat(address.find()).isEqualTo(address("fd00::1"));
        connect(address("fd00::9:9"));
        assertThat(address.find()).isEqualTo(address("fd00::1"));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 10.0.0.1", "192.0.2.1, fd00::1", "2001:db8::1, fd00::1"})
    void find_routeSourceChanges_returnsNewSource(String main, String second) {
        known.add(ELSEWHERE);
        connect(address(main));
        assertThat(address.find()).isEqualTo(address(main));
        connect(address(second));
        assertThat(address.find()).isEqualTo(address(second));
    }

    @Test
    void find_seedIsSecondaryLocalAddress_returnsSeed() {
        connect(HERE);
        interfaces.put(address("10.0.0.101"), "eth0");
        known.addAll(List.of(BRIDGE, ELSEWHERE, address("10.0.0.101")));
        assertThat(address.find()).isEqualTo(address("10.0.0.101"));
    }

    @Test
    void find_noRemoteSeeds_returnsLocalSeedOrMainAddress() {
        assertThat(address.find()).isEqualTo(BRIDGE);

        interfaces.put(HERE, "eth0");
        known.addAll(List.of(address("127.0.1.1"), HERE));
        assertThat(address.find()).isEqualTo(HERE);
    }
}

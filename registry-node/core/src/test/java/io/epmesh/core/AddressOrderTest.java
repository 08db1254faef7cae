package io.epmesh.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.AddressPreference;
import io.epmesh.base.system.OwnAddresses;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Java does not say which address of an interface is the primary one. We rely on its order.
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class AddressOrderTest {
    /// The primary address is neither the lowest nor the highest.
    private static final String HOST =
            """
            unshare --map-root-user --net sh -ec '
                ip link add eth0 type veth peer name eth1
                for last in 5 2 9; do ip address add 10.9.0.$last/24 dev eth0; done
                ip link set eth0 up
                ip link set eth1 up
                exec "$@"' sh\
            """;

    @Test
    void primaryAddress_isListedLast_andIsPreferred() throws Exception {
        assertThat(RestrictedJvm.run(HOST, Probe.class, "").lines())
                .contains("last: /10.9.0.5", "best: /10.9.0.5");
    }

    /// Runs on that host.
    public static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            List<InetAddress> addresses = OwnAddresses.nonLoopback();
            System.out.println("last: " + addresses.getLast());
            System.out.println("best: " + AddressPreference.NONE.best(addresses));
        }
    }
}

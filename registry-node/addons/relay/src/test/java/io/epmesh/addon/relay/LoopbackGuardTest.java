package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LoopbackGuardTest {
    private static final InetSocketAddress LOOPBACK = at("127.0.0.1");
    private static final InetSocketAddress SUBSTITUTE = at("127.255.255.254");
    private static final InetSocketAddress OTHER = at("203.0.113.7");

    /// Behind a NAT, the advertised address may be silent or lead to another node. The stream port
    /// is also found by the first address.
    @Test
    void fromOutside_advertisedAddressAfterLoopback_staysLast() {
        assertThat(fromOutside(LOOPBACK, at("::1"), OTHER))
                .startsWith(SUBSTITUTE)
                .endsWith(OTHER)
                .doesNotContain(LOOPBACK, at("::1"))
                .doesNotHaveDuplicates();
    }

    @Test
    void fromOutside_addressBeforeLoopback_staysFirst() {
        assertThat(fromOutside(OTHER, LOOPBACK))
                .startsWith(OTHER, SUBSTITUTE)
                .doesNotContain(LOOPBACK);
    }

    private static List<InetSocketAddress> fromOutside(InetSocketAddress... addresses) {
        return new LoopbackGuard(List.of("mesh"))
                .fromOutside(
                        FullName.read("db@h2").orElseThrow(), new Target.Direct(List.of(addresses)))
                .orElseThrow()
                .addresses();
    }

    private static InetSocketAddress at(String address) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), 4380);
    }
}

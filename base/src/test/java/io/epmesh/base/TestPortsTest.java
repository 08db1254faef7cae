package io.epmesh.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class TestPortsTest {
    /// Linux assigns ports from here by default. macOS and Windows start higher.
    private static final int FIRST_ASSIGNED = 32_768;

    private final int port = TestPorts.reserve();

    @Test
    void reserve_returnsAPortThatTheSystemDoesNotAssign() {
        assertThat(port).isLessThan(FIRST_ASSIGNED);
    }

    @Test
    void reserve_leavesThePortFreeForTcpAndUdp() throws IOException {
        try (ServerSocket tcp = new ServerSocket(port);
                DatagramSocket udp = new DatagramSocket(port)) {
            assertThat(tcp.getLocalPort()).isEqualTo(udp.getLocalPort()).isEqualTo(port);
        }
    }

    @Test
    void reserve_holdsThePreviousUdpPort_soThatNoOtherProcessGetsThePort() {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");

        assertThat(port).isOdd();
        assertThatThrownBy(() -> new DatagramSocket(port - 1, loopback).close())
                .isInstanceOf(BindException.class);
        assertThat(TestPorts.tryReserve(port)).isFalse();
    }

    /// An epmd listens on all addresses, so a port that is only free on 127.0.0.1 is not enough.
    @Test
    @EnabledOnOs(OS.LINUX)
    void isFree_portInUseOnAnotherAddress_isFalse() throws IOException {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.2"))) {
            assertThat(TestPorts.isFree(port)).isFalse();
        }
    }
}

package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests parsing and the advice text. `packaging/test/stock` runs the advised command under a real
/// systemd.
class SocketUnitsTest {
    private static final List<String> LISTING =
            List.of(
                    "LISTEN         UNIT            ACTIVATES",
                    "127.0.0.1:4369 epmd.socket     epmd.service",
                    "[::1]:4369     epmd.socket     epmd.service",
                    "10.0.0.1:4369  epmd@lan.socket epmd@lan.service",
                    "[::]:14369     epmesh.socket   epmesh.service");

    @Test
    void parse_severalUnitsAtThePort_stopsEachOnce() {
        assertThat(SocketUnits.parse(LISTING, 4369).orElseThrow().explanation())
                .contains(
                        "requirements epmd.socket epmd@lan.socket epmd.service epmd@lan.service'");
    }

    @Test
    void parse_epmeshSocketUnit_reportsAnotherPeer() {
        assertThat(SocketUnits.parse(LISTING, 14369).orElseThrow().explanation())
                .contains("another epmesh peer");
    }

    @Test
    void parse_otherPort_findsNothing() {
        assertThat(SocketUnits.parse(LISTING, 436)).isEmpty();
    }
}

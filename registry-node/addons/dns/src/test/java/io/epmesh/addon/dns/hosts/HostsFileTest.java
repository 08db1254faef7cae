package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostsFileTest {
    /// COMPAT(0.10.0): its client looks for these words.
    @Test
    void text_announcesTheClientsFile() {
        assertThat(HostsFile.EMPTY.text()).contains("epmesh writes this file, and hosts.client.\n");
    }
}

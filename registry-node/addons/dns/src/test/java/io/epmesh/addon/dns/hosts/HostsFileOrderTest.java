package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Regression test: a node that listened only on its host's preferred address was unreachable if
/// the host's other address came first in the hosts file.
class HostsFileOrderTest {
    @Test
    void text_otherNameHasTheSecondAddress_listsThePreferredAddressFirst() {
        HostsFile file = HostsFile.parse("192.0.2.2 alias\n192.0.2.1 h2\n192.0.2.2 h2\n");

        assertThat(file.text("")).isEqualTo("192.0.2.1 h2\n192.0.2.2 alias\n192.0.2.2 h2\n");
    }
}

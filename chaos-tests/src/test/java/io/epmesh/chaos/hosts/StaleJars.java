package io.epmesh.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

/// Finds out whether a source has changed since Maven last built the jars, as it may in an IDE.
final class StaleJars {
    private StaleJars() {}

    static void refuse() {
        if (System.getProperty("epmesh.app") == null && !Peer.IS_PACKAGE) {
            Finished check = Commands.run(Peer.ROOT + "/bin/test-lib/check-jars");
            assertThat(check.exit()).as(check.err()).isZero();
        }
    }
}

package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.core.RestrictedJvm;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ResolverCheckTest {
    @Test
    void reverseLookup_inAnOutage_hasFailed() throws Exception {
        String printed =
                RestrictedJvm.run("env LC_ALL=C unshare --map-root-user --net", Lookups.class, "");

        // Skipping depends on Java's own lookup, so that a bug in the checks cannot skip the test.
        assumeTrue(
                printed.toLowerCase(Locale.ROOT).contains("temporary failure"),
                "the resolver answers without a network");
        assertThat(printed).contains("outage: true", "failed: true", "loopback has a name: true");
    }

    static final class Lookups {
        private Lookups() {}

        static void main() {
            try {
                System.out.println("libc: " + InetAddress.getAllByName("h.test")[0]);
            } catch (UnknownHostException e) {
                System.out.println("libc: " + e.getMessage());
            }
            System.out.println("outage: " + new ResolverCheck.Resolves("h.test").run().hasFailed());
            System.out.println("failed: " + reverse("192.0.2.1").hasFailed());
            System.out.println("loopback has a name: " + reverse("127.0.0.1").isYes());
        }

        private static BackgroundChecks.Result reverse(String address) {
            return new ResolverCheck.HasReverseName(
                            InetAddress.ofLiteral(address), Optional.empty())
                    .run();
        }
    }
}

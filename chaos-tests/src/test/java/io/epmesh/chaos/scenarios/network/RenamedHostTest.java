package io.epmesh.chaos.scenarios.network;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.TlsMesh;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// DHCP may name a host after its peer has started.
final class RenamedHostTest {
    @Test
    void newName_isCertifiedAndListed_andTheOldOneStaysWhileItIsUsed() throws Exception {
        try (TlsMesh mesh = new TlsMesh(2)) {
            mesh.hosts().forgetNames();
            Host renamed = mesh.host(1);
            mesh.hosts()
                    .write(
                            renamed,
                            "hosts",
                            "127.0.0.1 localhost\n%s h1\n%s h2\n"
                                    .formatted(renamed.address(), mesh.host(2).address()));
            mesh.start(2);
            Path hostsFile = mesh.host(2).directory().resolve("data/hosts");
            ErlangNode before = mesh.launch(1, TlsMesh.Otp.INSTALLED, "-sname before");
            before.awaitStart();

            // Each process on a test host has its own UTS namespace, so rename the host inside the
            // peer's.
            String peer = Long.toString(mesh.peers().getFirst().process().pid());
            Commands.run("nsenter", "--uts", "--target", peer, "hostname", "leased").orFail();

            eventually()
                    .untilAsserted(() -> {
                        assertThat(hostsFile).content().contains(renamed.address() + " leased");
                        assertThat(mesh.peers().getFirst().log())
                                .contains("certificate for leased");
                    });
            ErlangNode after = mesh.launch(1, TlsMesh.Otp.INSTALLED, "-sname after@leased");
            ErlangNode caller = mesh.launch(2, TlsMesh.Otp.INSTALLED, "-sname caller");
            TlsMesh.awaitStart(after, caller);
            assertThat(caller.reaches("after@leased")).isTrue();
            assertThat(caller.reaches("before@h1")).isTrue();

            before.kill();
            eventually().untilAsserted(() -> assertThat(hostsFile).content().doesNotContain(" h1"));
        }
    }
}

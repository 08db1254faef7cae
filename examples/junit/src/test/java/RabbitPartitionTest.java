import static java.time.Duration.ofMinutes;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epmesh.testkit.Cut;
import io.epmesh.testkit.EpmeshContainer;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startables;

class RabbitPartitionTest {
    @Test
    void brokerThatWasCutOffCatchesUp() throws Exception {
        try (var network = Network.newNetwork();
                var h1 = new EpmeshContainer("epmesh", network, "h1");
                var h2 = new EpmeshContainer("epmesh", network, "h2");
                var h3 = new EpmeshContainer("epmesh", network, "h3");
                var one = broker(h1);
                var two = broker(h2);
                var three = broker(h3)) {
            Startables.deepStart(one, two, three).join();
            ctl(two, "join_cluster rabbit@h1");
            ctl(three, "join_cluster rabbit@h1");

            try (Cut cut = h1.handle().cut("rabbit@h3", "rabbit@h1,rabbit@h2", Cut.Option.RESET)) {
                await().atMost(ofMinutes(2)).until(() -> ctl(three, "eval nodes().").equals("[]"));
                ctl(one, "add_user ada secret"); // the majority goes on
            }
            await().atMost(ofMinutes(2)).until(() -> ctl(three, "list_users").contains("ada"));
        }
    }

    static GenericContainer<?> broker(EpmeshContainer peer) {
        GenericContainer<?> broker = peer.shareNetworkWith(new GenericContainer<>("rabbitmq:4"));
        return broker.withEnv("RABBITMQ_ERLANG_COOKIE", "test")
                .waitingFor(Wait.forLogMessage(".*Server startup complete.*", 1))
                .withStartupTimeout(ofMinutes(5));
    }

    static String ctl(GenericContainer<?> broker, String command) throws Exception {
        var result = broker.execInContainer(("rabbitmqctl " + command).split(" "));
        assertEquals(0, result.getExitCode(), result.getStderr());
        return result.getStdout().strip();
    }
}

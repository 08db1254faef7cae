package io.epmesh.epmd;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests lookups that the directory answers, and local addresses with their own names or host.
@Timeout(120)
class RedirectTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress OTHER = InetAddress.ofLiteral("127.77.0.1");
    private static final String ALIVE_X = "000e 78 9999 4d 00 0006 0005 0001 78 0000";
    private static final String LOOK_X_UP = "0002 7a78";

    private final RecordingDirectory directory = new RecordingDirectory();
    private final CompletableFuture<Optional<PortInfo>> answer = new CompletableFuture<>();
    private final EpmdServer server = Servers.start(Servers.ANY_PORT, directory);

    @AfterEach
    void close() {
        server.close();
    }

    private void redirect() {
        directory.redirect = Optional.of(answer);
    }

    @Test
    void lookup_waitsForTheDirectory_whichSeesTheRegistration() throws Exception {
        try (Wire node = Wire.to(server).send(ALIVE_X)) {
            assertThat(node.read(2)).isEqualTo("7600");
            assertThat(directory.next()).startsWith("registered x ");
            redirect();
            try (Wire client = Wire.to(server).send(LOOK_X_UP)) {
                assertThat(directory.next()).isEqualTo("redirect x Optional[39321] /127.0.0.1");
                assertThat(client.isSilent()).isTrue();
                answer.complete(Optional.of(PortInfo.ofErlangNode(1)));
                assertThat(client.readAll()).isEqualTo("770000014d00000600050001780000");
            }
        }
    }

    @Test
    void lookup_sentBeforeAccept_waitsForTheDirectory() throws Exception {
        redirect();
        CountDownLatch sent = new CountDownLatch(1);
        server.executor()
                .execute(() -> {
                    try {
                        sent.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        try (Wire client = Wire.to(server).send(LOOK_X_UP)) {
            sent.countDown();
            assertThat(directory.next()).isEqualTo("redirect x Optional.empty /127.0.0.1");
            answer.complete(Optional.empty());
            assertThat(client.readAll()).isEqualTo("7701");
        }
    }

    @Test
    void client_resetsWhileWaiting_doesNotAffectLaterLookups() throws Exception {
        redirect();
        try (Wire client = Wire.to(server).send(LOOK_X_UP)) {
            assertThat(directory.next()).startsWith("redirect x");
            client.reset();
        }
        answer.complete(Optional.empty());
        directory.redirect = Optional.empty();
        try (Wire next = Wire.to(server).send(LOOK_X_UP)) {
            assertThat(next.readAll()).isEqualTo("7701");
        }
    }

    @Test
    void directory_thatFails_closesTheConnection() throws Exception {
        redirect();
        try (Wire client = Wire.to(server).send(LOOK_X_UP)) {
            answer.completeExceptionally(new IllegalStateException("on purpose, by a test"));
            assertThat(client.readAll()).isEmpty();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void address_withNamesOfItsOwn_listsThem() throws Exception {
        directory.namesAt.put(OTHER, List.of(new NamedPort(new NodeName("y"), 9)));
        assertThat(names(OTHER)).containsExactly(new NamedPort(new NodeName("y"), 9));
        assertThat(names(LOOPBACK)).isEmpty();
    }

    @Test
    void names_delayedReply_reachesHalfClosedClient() throws Exception {
        CompletableFuture<List<NamedPort>> more = new CompletableFuture<>();
        directory.namesAt.put(LOOPBACK, List.of(new NamedPort(new NodeName("y"), 9)));
        directory.moreNames = Optional.of(more);
        try (Wire client = Wire.to(server).send("0001 6e").endOutput()) {
            assertThat(client.isSilent()).isTrue();
            more.complete(List.of(new NamedPort(new NodeName("z"), 8)));
            assertThat(HexFormat.of().parseHex(client.readAll()))
                    .asString(StandardCharsets.ISO_8859_1)
                    .endsWith("name y at port 9\nname z at port 8\n");
        }
    }

    private List<NamedPort> names(InetAddress at) {
        var client = new EpmdClient(new InetSocketAddress(at, server.port()), HANG);
        return ((EpmdResult.Listed) client.names()).names();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void registration_atAddressWithHostName_getsThatHostPart() throws Exception {
        directory.hostAt.put(OTHER, "mesh");
        try (Wire node = new Wire(OTHER, server.port()).send(ALIVE_X)) {
            assertThat(node.read(2)).isEqualTo("7600");
            assertThat(directory.next()).startsWith("registered x@mesh ");
        }
    }
}

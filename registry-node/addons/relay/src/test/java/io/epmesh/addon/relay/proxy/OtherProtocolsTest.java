package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.LOOPBACK;
import static io.epmesh.addon.relay.proxy.Nodes.accept;
import static io.epmesh.addon.relay.proxy.Nodes.address;
import static io.epmesh.addon.relay.proxy.Nodes.assertReset;
import static io.epmesh.addon.relay.proxy.Nodes.assertSilent;
import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.clientHello;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static io.epmesh.addon.relay.proxy.Nodes.greeting;
import static io.epmesh.addon.relay.proxy.Nodes.read;
import static io.epmesh.addon.relay.proxy.Nodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper.Refusal;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.base.ManualIoThread;
import io.epmesh.base.network.PortRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a cable does not carry other protocols to a registered port. Each test runs with one
/// relay, and with two relays and a trunk.
@ParameterizedClass
@ValueSource(booleans = {false, true})
class OtherProtocolsTest {
    @Parameter boolean isInOtherNamespace;

    private final CompletableFuture<Boolean> tlsIsAllowed = new CompletableFuture<>();
    private final RecordingGatekeeper keeper = new RecordingGatekeeper(tlsIsAllowed);
    private ServerSocket service;
    private Relay here;
    private Relay there;
    private Socket source;
    private Socket target;

    /// The listener knows its source, so the target is connected before the first byte.
    @BeforeEach
    void join() throws Exception {
        service = Nodes.listening();
        Target.Direct near = new Target.Direct(List.of(address(service)));
        TrunkSettings trunk =
                new TrunkSettings(
                        new InetSocketAddress(LOOPBACK, 0),
                        Optional::empty,
                        (_, _) -> Optional.of(near));
        here = Relays.start(new ManualIoThread(), Optional.empty(), RelayLimits.DEFAULTS, keeper);
        there =
                Relays.start(
                        new ManualIoThread(), Optional.of(trunk), RelayLimits.DEFAULTS, keeper);
        Target destination =
                isInOtherNamespace ? new Target.ViaTrunk(there.trunkAddress().orElseThrow()) : near;
        ListenerSpec spec =
                new ListenerSpec(
                        LOOPBACK,
                        "b@h2",
                        destination,
                        Optional.of("a@h1"),
                        "?@h1",
                        PortRange.ANY,
                        Optional.empty(),
                        NotResumableReason.UNKNOWN);
        source = Nodes.connect(((OpenResult.Opened) get(here.open(spec))).port());
        target = accept(service);
        await("joined")
                .until(() -> get(here.cables()).getFirst().state() == CableView.State.JOINED);
    }

    @AfterEach
    void close() throws IOException {
        source.close();
        target.close();
        here.close();
        there.close();
        service.close();
    }

    @Test
    void source_withAnotherProtocol_reachesNothing() throws IOException {
        send(source, "GET / HTTP/1.0\r\n\r\n");
        assertRefused(Refusal.SOURCE_IS_NO_NODE);
    }

    @Test
    void source_sendsMoreBeforeTheAnswer_isReset() throws IOException {
        greet(greeting("a@h1"));
        send(source, "\r\nFLUSHALL\r\n");
        assertRefused(Refusal.SOURCE_IS_NO_NODE);
    }

    @Test
    void source_closesWithinFirstMessage_onlyCloseIsForwarded() throws IOException {
        send(source, "\0\100n\0\r\nFLUSHALL\r\n");
        source.shutdownOutput();
        assertThat(target.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void target_speaksFirst_isReset() throws IOException {
        send(target, "220 private\r\n");
        assertRefused(Refusal.TARGET_IS_NO_NODE);
    }

    @Test
    void target_answersInAnotherProtocol_isReset() throws IOException {
        greet(greeting("a@h1"));
        send(target, "HTTP/1.1 400 private\r\n");
        assertRefused(Refusal.TARGET_IS_NO_NODE);
    }

    @Test
    void tls_waitsForTheGatekeeper_andThenPassesBothWays() throws Exception {
        send(source, clientHello());
        await("asked").until(() -> keeper.asked().equals(List.of(address(service))));
        assertSilent(target);
        tlsIsAllowed.complete(true);
        assertThat(target.getInputStream().readNBytes(clientHello().length))
                .isEqualTo(clientHello());
        send(target, "\26\3\3hello");
        assertThat(read(source, 8)).isEqualTo("\26\3\3hello");
        send(source, "any");
        assertThat(read(target, 3)).isEqualTo("any");
    }

    @Test
    void tls_thatIsNotAllowed_reachesNothing() throws IOException {
        tlsIsAllowed.complete(false);
        send(source, clientHello());
        assertRefused(Refusal.TLS_NOT_ALLOWED);
    }

    @Test
    void resetTrunks_endsOnlyTrunks() throws Exception {
        Nodes.shakeHands(source, target);
        here.resetTrunks(Set.of(LOOPBACK));
        assertThat(get(here.cables())).hasSize(isInOtherNamespace ? 0 : 1);
    }

    private void greet(byte[] bytes) throws IOException {
        send(source, bytes);
        assertThat(target.getInputStream().readNBytes(bytes.length)).isEqualTo(bytes);
    }

    private void assertRefused(Refusal why) {
        assertReset(source);
        assertReset(target);
        assertThat(keeper.refusals()).containsExactly(why);
    }
}

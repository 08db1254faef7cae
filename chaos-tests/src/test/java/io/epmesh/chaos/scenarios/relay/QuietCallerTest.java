package io.epmesh.chaos.scenarios.relay;

import static io.epmesh.chaos.hosts.BridgeNetworks.shell;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.BridgeNetworks;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// A container gives up its heartbeats only if its relay can reach it. Otherwise the reset of one
/// idle cable would end the connection before the container has noticed it.
final class QuietCallerTest {
    /// Lists whether each of the node's streams is quiet.
    private static final String ARE_QUIET =
            """
            [Quiet || Pid <- maps:values(sys:get_state(epmesh_flush)), \
            Field <- tuple_to_list(sys:get_state(Pid)), \
            Quiet <- [catch epmesh_stream:is_quiet(Field)], is_boolean(Quiet)].\
            """;

    @Test
    void caller_behindAFirewall_keepsItsHeartbeats() throws Exception {
        try (Hosts hosts = Hosts.start(3)) {
            Host host = hosts.host(1);
            BridgeNetworks.attach(host, hosts.host(2), hosts.host(3));
            Peer.startWith(Peer.LAUNCHER, host, "relay = module\n" + BridgeNetworks.ALLOW)
                    .awaitEpmd();
            shell(hosts.host(2), "iptables -w -A INPUT ! -i lo -p tcp --syn -j DROP");
            ErlangNode closed = node(hosts.host(2), "closed", 9101);
            ErlangNode open = node(hosts.host(3), "open", 9102);
            ErlangNode target = node(hosts.host(3), "target", 9103);

            eventually().until(() -> closed.reaches(target.fullName()));
            assertThat(closed.eval(ARE_QUIET)).isEqualTo("[false]");

            // The first connection makes the relay test the caller's port.
            eventually().until(() -> open.reaches(target.fullName()));
            eventually().until(() -> open.eval("epmesh_streams_api:is_reached().").equals("true"));
            ErlangNode second = node(hosts.host(3), "second", 9104);
            eventually().until(() -> open.reaches(second.fullName()));
            assertThat(second.eval(ARE_QUIET)).isEqualTo("[true]");
        }
    }

    private static ErlangNode node(Host container, String name, int port) throws Exception {
        Path ebin = ErlangClient.install(container.directory().resolve(name));
        ErlangNode node =
                ErlangNode.launchWith(
                        BridgeNetworks.erl(ebin), container, name, port, "-connect_all", "false");
        node.awaitStart();
        return node;
    }
}

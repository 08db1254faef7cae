package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Setting;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Which nodes a closed relay port affects, while this host has a mesh host and no other relay.
final class ClosedRelayPortTest {
    private static final String ID = "0".repeat(32);

    @Test
    void nodeOfTheMeshHost_isNotCalledSuspended() {
        List<CheckResult> results = check("b@mesh");
        assertThat(results.getFirst().isOk()).isFalse();
        assertThat(results.getFirst().text()).startsWith("192.0.2.2:14372 cannot be reached");
        assertThat(results.getLast().text()).contains("not checked", "192.0.2.2:14372");
        assertThat(results.toString()).doesNotContain("suspended");
    }

    @Test
    void nodeThatIsDialledDirectly_getsAtMostANote() {
        assertThat(check("b@h2").getFirst())
                .returns("relay-port of h2", CheckResult::step)
                .matches(CheckResult::isOk);
        assertThat(check("b@198.51.100.2").toString()).doesNotContain("relay-port");
    }

    private static List<CheckResult> check(String name) {
        FullName node = FullName.parse(name);
        PeerEntry owner =
                new PeerEntry(
                        ID,
                        List.of("h2", "198.51.100.2"),
                        PeerEntry.State.UP,
                        List.of("192.0.2.2"),
                        4369,
                        "192.0.2.2:14370",
                        "1",
                        1,
                        1,
                        Optional.empty(),
                        false,
                        14372,
                        List.of(),
                        List.of());
        FakeInspector inspector = new FakeInspector();
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(new Setting("mesh-host", "mesh", "flag")),
                        List.of(owner),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        inspector.nodes.put(
                name,
                new NodeEntry(
                        node,
                        NodeEntry.HostIs.VERIFIED,
                        "192.0.2.2",
                        9100,
                        NodeEntry.Type.NORMAL,
                        NodeEntry.Source.LIVE,
                        NodeEntry.State.UP,
                        Optional.of(ID),
                        OptionalLong.empty(),
                        Instant.EPOCH,
                        NodeEntry.Protocol.MODERN,
                        NodeEntry.EntryRank.SOLE));
        if (!name.equals("b@h2")) {
            inspector.routes.put(name, FakeInspector.at("127.0.0.1", 5001));
            inspector.handshakes.put(
                    FakeInspector.at("127.0.0.1", 5001),
                    name.equals("b@mesh")
                            ? new HandshakeResult.Accepts()
                            : new HandshakeResult.Identified(
                                    name, OptionalLong.of(1), Optional.empty()));
        }
        inspector.hosts.put("mesh", InetAddress.ofLiteral("127.77.0.1"));
        inspector.ports.put(
                FakeInspector.at("127.77.0.1", 4369),
                new EpmdResult.Found(new NodeName("b"), PortInfo.ofErlangNode(5000)));
        inspector.handshakes.put(
                FakeInspector.at("127.77.0.1", 5000), new HandshakeResult.Accepts());
        return NodeCheck.run(node, Optional.empty(), inspector).results();
    }
}

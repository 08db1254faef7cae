package io.epmesh.cli.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.Samples;
import io.epmesh.node.config.Setting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The peer's host is h1, at 10.0.0.1. The epmds list the nodes called `listed`.
class MappingReachTest implements MappingReach.Surroundings {
    private static final String FLAG = "'-connect_all false'";
    private static final Map<String, String> SYSTEM =
            Map.of("10.0.0.7", "10.0.0.7", "known", "10.0.0.8");

    private final List<NodeEntry> mapped = new ArrayList<>();
    private Setting dns = new Setting("dns", "127.0.0.1:4373", "default");

    @ParameterizedTest
    @CsvSource({"listed@known, 10.0.0.8", "listed@10.0.0.7, 10.0.0.7"})
    void notes_hostWithDnsAndEpmd_areNone(String node, String address) throws Exception {
        assertThat(add(node, address, false)).isEmpty();
    }

    @Test
    void notes_overrideOnItsOwnHost_areNone() throws Exception {
        assertThat(add("x@h1", "10.0.0.1", true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"x@mesh, 10.0.0.9", "x@h1, 10.0.0.1"})
    void notes_allNodesReachIt_nameOnlyTheFlag(String node, String address) throws Exception {
        assertThat(add(node, address, false)).singleElement().asString().contains(FLAG);
    }

    @ParameterizedTest
    @CsvSource({
        "x@h1, 10.0.0.9, can use it: for all others h1 is 10.0.0.1",
        "listed@known, 10.0.0.9, can use it: for all others known is 10.0.0.8",
        "x@10.0.0.7, 10.0.0.7, can use it: no epmd at 10.0.0.7 lists x at that port",
        "x@h3, 10.0.0.3, connect through their peer",
        "listed@h3, 10.0.0.3, need 'epmesh env' to resolve h3"
    })
    void notes_notAllNodesReachIt_sayWhichDo(String node, String address, String expected)
            throws Exception {
        assertThat(add(node, address, false))
                .satisfiesExactly(
                        it -> assertThat(it).contains(expected),
                        it -> assertThat(it).contains(FLAG));
    }

    @Test
    void notes_epmdLacksAnotherMappedNode_sayThatThePeerForwards() throws Exception {
        var _ = add("stopped@h3", "10.0.0.3", false);
        assertThat(add("listed@h3", "10.0.0.3", false).getFirst()).contains("through their peer");
    }

    @ParameterizedTest
    @CsvSource({"flag, this peer has dns = off", "default, through their peer"})
    void notes_noNameServer_dependOnTheHostsFile(String origin, String expected) throws Exception {
        dns = new Setting("dns", "off", origin);
        assertThat(add("x@h3", "10.0.0.3", false).getFirst()).contains(expected);
    }

    private List<String> add(String node, String address, boolean overrides) throws Exception {
        mapped.add(
                new NodeEntry(
                        FullName.parse(node),
                        NodeEntry.HostIs.ASSUMED,
                        address,
                        9100,
                        NodeEntry.Type.NORMAL,
                        NodeEntry.Source.MAPPING,
                        NodeEntry.State.UP,
                        Optional.empty(),
                        OptionalLong.empty(),
                        Instant.EPOCH,
                        NodeEntry.Protocol.UNREGISTERED,
                        NodeEntry.Standing.SOLE));
        List<Setting> settings = List.of(dns, new Setting("mesh-host", "mesh", "flag"));
        return new MappingReach(settings, List.of(Samples.SELF), this)
                .notes(mapped.getLast(), overrides);
    }

    @Override
    public List<InetAddress> resolve(String host) {
        return Stream.ofNullable(SYSTEM.get(host)).map(InetAddress::ofLiteral).toList();
    }

    @Override
    public int epmdPort() {
        return 4369;
    }

    @Override
    public EpmdResult.OfLookup port(InetSocketAddress epmd, String name) {
        return name.equals("listed")
                ? new EpmdResult.Found(new NodeName(name), PortInfo.ofErlangNode(9100))
                : new EpmdResult.NotFound();
    }

    @Override
    public List<NodeEntry> mappedOn(String host) {
        return mapped.stream().filter(it -> it.node().host().equals(host)).toList();
    }

    @Override
    public boolean hasEpmd(List<NodeEntry> nodes) {
        return nodes.stream().allMatch(it -> it.node().name().equals("listed"));
    }
}

package io.epmesh.core.local;

import static io.epmesh.core.local.Nodes.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.epmd.nodes.NodeIdentity;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class LocalNodesTest {
    private final PeerDescription description =
            new PeerDescription(
                    4369, "1", "10.0.0.1:4370", List.of("h1", "h1.test"), List.of("10.0.0.1"));
    private final LocalNodes nodes = new LocalNodes(description);

    @Test
    void entries_noNodes_areTheDescriptionAlone() {
        assertThat(nodes.entries().keySet()).containsExactly(PeerDescription.KEY);
        assertThat(nodes.entries()).containsEntry(PeerDescription.KEY, description.encode());
    }

    @Test
    void registered_isPublishedUnderTheCanonicalHost() {
        assertThat(nodes.put(Nodes.held(node(1, "a", 9001)))).isTrue();

        PublishedNode published = published("a").orElseThrow();
        assertThat(published.host()).isEqualTo("h1");
        assertThat(published.isHostAssumed()).isTrue();
        assertThat(published.port()).isEqualTo(9001);
        assertThat(published.address()).isEmpty();
        assertThat(published.creation()).isEqualTo(101);
        assertThat(published.has(Flag.CREATION_VERIFIED)).isFalse();
    }

    @Test
    void publishAt_lastsUntilTheNodeRegistersAgain() {
        Registration member = node(1, "a", 9001, InetAddress.ofLiteral("198.51.100.3"));
        InetSocketAddress mapped = new InetSocketAddress(InetAddress.ofLiteral("198.51.100.33"), 7);
        nodes.put(Nodes.held(member));

        assertThat(nodes.publishAt(member.name().value(), mapped)).isTrue();
        assertThat(nodes.put(Nodes.named(member, "h3", Optional.of(5L)))).isTrue();
        assertThat(published("a").flatMap(PublishedNode::address)).hasValue("198.51.100.33");
        assertThat(published("a").map(PublishedNode::port)).hasValue(7);

        nodes.put(Nodes.held(member.asNode(2, member.since())));
        assertThat(published("a").flatMap(PublishedNode::address)).hasValue("198.51.100.3");
        assertThat(published("a").map(PublishedNode::port)).hasValue(9001);
    }

    @Test
    void publishAt_nodeOrEndpointOfThisHost_changesNothing() {
        InetAddress elsewhere = InetAddress.ofLiteral("198.51.100.3");
        InetAddress advertised = InetAddress.ofLiteral("10.0.0.1");
        nodes.put(Nodes.held(node(1, "local", 9001)));
        nodes.put(Nodes.held(node(2, "container", 9002, elsewhere)));
        var before = nodes.entries();

        assertThat(nodes.publishAt("local", new InetSocketAddress(elsewhere, 7))).isFalse();
        assertThat(nodes.publishAt("container", new InetSocketAddress(advertised, 7))).isFalse();
        assertThat(nodes.entries()).isEqualTo(before);
    }

    @Test
    void localAddress_isWhereTheNodeListens_ifTheEntryHasAnotherAddress() {
        InetAddress bound = InetAddress.ofLiteral("127.0.1.1");
        LocalNodes onItsAddress = new LocalNodes(advertising("127.0.0.1"));
        LocalNodes behindNat = new LocalNodes(advertising("192.0.2.1"));

        assertThat(localAddress(onItsAddress, Optional.of(bound))).hasValue("127.0.1.1");
        assertThat(localAddress(onItsAddress, Optional.empty())).isEmpty();
        assertThat(localAddress(behindNat, Optional.empty())).hasValue("127.0.0.1");
    }

    private static PeerDescription advertising(String address) {
        return new PeerDescription(4369, "1", address + ":4370", List.of("h1"), List.of(address));
    }

    private static Optional<String> localAddress(LocalNodes host, Optional<InetAddress> boundTo) {
        Registration a = node(1, "a", 9001);
        host.put(
                new NodeRecord(
                        a,
                        false,
                        RegistrationState.HELD,
                        Naming.NAMED,
                        NodeIdentity.of(a),
                        OptionalLong.of(1),
                        boundTo));
        return host.entry("a", PeerId.parse(Samples.ID_1)).orElseThrow().localAddress();
    }

    @Test
    void put_notifiesOnlyOfPublishedChanges_andEndsTheNameWait() {
        AtomicInteger changes = new AtomicInteger();
        nodes.onChange(changes::incrementAndGet);
        Registration a = node(1, "a", 9001);
        nodes.put(Nodes.held(a));
        CompletableFuture<Void> asked = nodes.whenAsked("a");

        nodes.put(Nodes.with(a, RegistrationState.HELD, Naming.BEING_ASKED, NodeIdentity.of(a)));
        assertThat(changes).hasValue(1);
        assertThat(asked).isNotDone();

        nodes.put(
                Nodes.with(
                        a,
                        RegistrationState.HELD,
                        Naming.DECLINED,
                        NodeIdentity.verified("h1", 7)));
        assertThat(changes).hasValue(2);
        assertThat(asked).isDone();
        assertThat(published("a").orElseThrow().has(Flag.DECLINED)).isTrue();
    }

    @Test
    void put_adoptedNodeIsFlagged_andUndecidedNodeIsHidden() {
        Registration a = node(1, "a", 9001);
        int flags = 2 + 1 + 1 + 2 + 2 + 8 + 8;

        nodes.put(Nodes.with(a, RegistrationState.ADOPTED, Naming.UNASKED, NodeIdentity.of(a)));
        assertThat(published("a").orElseThrow().encode().toArray()[flags]).isEqualTo((byte) 2);

        nodes.put(Nodes.with(a, RegistrationState.UNDECIDED, Naming.UNASKED, NodeIdentity.of(a)));
        assertThat(published("a")).isEmpty();
    }

    @Test
    void put_duplicateShortName_publishesBothNodes() {
        Registration duplicate = node(2, "a@pod", 9002);
        nodes.put(Nodes.held(node(1, "a", 9001)));
        nodes.put(Nodes.held(duplicate));
        nodes.put(Nodes.named(duplicate, "pod", Optional.of(7L)));
        NameTable table = NameTable.empty(PeerId.parse(Samples.ID_1));
        NameLookup lookup = new NameLookup(table, nodes::entry);

        assertThat(published("a@pod").orElseThrow().shortName()).isEqualTo("a");
        assertThat(lookup.full(FullName.parse("a@pod")).orElseThrow().port()).isEqualTo(9002);
        assertThat(lookup.full(FullName.parse("a@h1")).orElseThrow().port()).isEqualTo(9001);
    }

    @Test
    void registered_withItsHostPart_isVerifiedAtOnce() {
        Registration plain = node(1, "a", 9001);
        Registration full =
                new Registration(
                        1,
                        plain.name(),
                        plain.info(),
                        101,
                        plain.since(),
                        plain.source(),
                        Optional.of("h9"),
                        OptionalLong.of(77),
                        false);
        nodes.put(Nodes.held(full));

        PublishedNode published = published("a").orElseThrow();
        assertThat(published.host()).isEqualTo("h9");
        assertThat(published.isHostAssumed()).isFalse();
        assertThat(published.creation()).isEqualTo(77);
    }

    @Test
    void registered_fromAnotherAddress_keepsIt() {
        nodes.put(Nodes.held(node(1, "a", 9001, InetAddress.ofLiteral("172.17.0.2"))));

        assertThat(published("a").orElseThrow().address()).hasValue("172.17.0.2");
    }

    @Test
    void registered_fromAnotherLocalAddress_publishesNoAddress() {
        nodes.put(Nodes.held(node(1, "a", 9001, InetAddress.ofLiteral("127.0.0.2"))));
        nodes.put(Nodes.held(node(2, "b", 9002, InetAddress.ofLiteral("::1"))));

        assertThat(published("a").orElseThrow().address()).isEmpty();
        assertThat(published("b").orElseThrow().address()).isEmpty();
    }

    @Test
    void registered_invalidNodeName_isAcceptedButNotPublished() {
        assertThat(nodes.put(Nodes.held(node(1, "a b", 9001)))).isTrue();
        assertThat(nodes.entries()).hasSize(1);
        nodes.remove(node(1, "a b", 9001).name());
    }

    /// Other peers show no names of a peer that exceeds the limits.
    @Test
    void registered_beyondTheLimits_isRefusedAndChangesNothing() {
        int fit = 0;
        while (nodes.put(Nodes.held(large(fit + 1)))) {
            fit++;
        }
        assertThat(nodes.put(Nodes.held(large(fit + 1)))).isFalse();
        assertThat(nodes.entries()).hasSize(fit + 1);
        assertThat(OwnerEntries.of(nodes.entries()).areWithinLimits()).isTrue();
        nodes.remove(large(1).name());
        assertThat(nodes.put(Nodes.held(large(fit + 1)))).isTrue();
    }

    private static Registration large(int number) {
        PortInfo info = PortInfo.ofErlangNode(9001).withExtra(Extra.of(new byte[Extra.MAX_BYTES]));
        return new Registration(
                number,
                new NodeName("n" + number),
                info,
                5,
                Instant.EPOCH,
                InetAddress.getLoopbackAddress());
    }

    @Test
    void verified_isPublishedWhileItIsRegistered() {
        Registration first = node(1, "a", 9001);
        nodes.put(Nodes.held(first));

        assertThat(nodes.put(Nodes.named(first, "h1.test", Optional.of(7L)))).isTrue();
        PublishedNode published = published("a").orElseThrow();
        assertThat(published.host()).isEqualTo("h1.test");
        assertThat(published.isHostAssumed()).isFalse();
        assertThat(published.creation()).isEqualTo(7);
        assertThat(published.has(Flag.CREATION_VERIFIED)).isTrue();
    }

    @Test
    void verified_withoutCreation_keepsTheAssignedCreation() {
        Registration first = node(1, "a", 9001);
        nodes.put(Nodes.held(first));
        nodes.put(Nodes.named(first, "h1", Optional.empty()));

        assertThat(published("a").map(PublishedNode::creation)).hasValue(101L);
        assertThat(published("a").map(it -> it.has(Flag.CREATION_VERIFIED))).hasValue(false);
    }

    @Test
    void ownAddress_thatHostNameLacks_isPublishedWhileANodeIsNamedByIt() {
        String own = ownAddress();
        Registration first = named(1, own);
        Registration second = named(2, own);
        named(3, "203.0.113.77");
        assertThat(publishedHosts()).containsExactly("h1", "h1.test", own);

        nodes.remove(first.name());
        nodes.describe(it -> it.toBuilder().relayPort(4372).build());
        assertThat(publishedHosts()).containsExactly("h1", "h1.test", own);

        nodes.remove(second.name());
        assertThat(publishedHosts()).containsExactly("h1", "h1.test");
    }

    @Test
    void ownAddress_withoutRoomInTheDescription_isLeftOut() {
        int room = Limits.VALUE_BYTES - description.encode().length();
        List<String> full = List.of("h1" + "x".repeat(room), "h1.test");
        named(1, ownAddress());
        nodes.describe(it -> it.toBuilder().hosts(full).build());

        assertThat(publishedHosts()).isEqualTo(full);
    }

    private String ownAddress() {
        return OwnAddresses.nonLoopback().stream()
                .filter(Inet4Address.class::isInstance)
                .map(InetAddress::getHostAddress)
                .filter(it -> !description.advertise().contains(it))
                .findFirst()
                .orElseGet(() -> Assumptions.abort("this host has no suitable IPv4 address"));
    }

    private Registration named(int id, String host) {
        Registration node = node(id, "n" + id, 9000 + id);
        nodes.put(Nodes.held(node));
        nodes.put(Nodes.named(node, host, Optional.of(7L)));
        return node;
    }

    private List<String> publishedHosts() {
        return Optional.ofNullable(nodes.entries().get(PeerDescription.KEY))
                .flatMap(PeerDescription::decode)
                .orElseThrow()
                .hosts();
    }

    private Optional<PublishedNode> published(String name) {
        var key = PublishedNode.key(name);
        return Optional.ofNullable(nodes.entries().get(key))
                .flatMap(value -> PublishedNode.decode(key, value));
    }
}

package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.Key;
import io.epmesh.names.PublishedNode.EpmdFields;
import io.epmesh.names.PublishedNode.Flag;
import io.epmesh.names.PublishedNode.NodeAddresses;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the bytes of the values that peers exchange. They never change: peers of all versions read
/// them, and journals keep them.
class ValueLayoutTest extends LayoutTableTest {
    private static final PublishedNode NODE =
            new PublishedNode(
                    "räksmörgås",
                    "h1",
                    new NodeAddresses(Optional.of("10.0.0.7"), Optional.empty()),
                    new EpmdFields(
                            40_001,
                            'M',
                            new NodeEntry.Protocol(6, 5, 1),
                            Bytes.copyOf(new byte[] {1, -1})),
                    0xfedc_ba98L,
                    Instant.ofEpochMilli(1_763_637_188_123L),
                    Set.of(Flag.HOST_VERIFIED, Flag.CREATION_VERIFIED));

    private static final PeerDescription PEER =
            new PeerDescription(
                    4369, "0.1", "10.0.0.1:4370", List.of("h1", "h1.ö"), List.of("10.0.0.1"));

    private static final NodeMapping MAPPING =
            new NodeMapping(
                    FullName.parse("d@elsewhere"),
                    new MappingValue(Optional.of("db"), 8001, false, true),
                    "10.0.0.9",
                    "h1",
                    Optional.empty());

    @Test
    void description_keys_areAppendedLast() {
        PeerDescription more = PEER.toBuilder().keys(List.of("ab")).build();

        assertThat(more.encode()).hasToString(withoutEnd(PEER.encode(), 1) + "20" + "000100026162");
        assertThat(PeerDescription.decode(more.encode())).hasValue(more);
    }

    @Test
    void description_addressesAndSameNamePeers_areAppendedIfTheyFit() {
        PeerDescription more =
                PEER.toBuilder()
                        .addresses(List.of("::2"))
                        .sameNamePeers(List.of(MeshState.id(2)))
                        .build();

        assertThat(more.encode())
                .hasToString(
                        withoutEnd(PEER.encode(), 1)
                                + "04"
                                + "000100033a3a32"
                                + "00000001"
                                + MeshState.id(2));
        assertThat(PeerDescription.decode(more.encode())).hasValue(more);
        assertThat(more.toBuilder().addresses(Collections.nCopies(2_000, "::2")).build().encode())
                .isEqualTo(PEER.encode());
    }

    @Test
    void description_otherAddresses_comeLast() {
        PeerDescription more = PEER.toBuilder().otherAddresses(List.of("::2")).build();

        assertThat(more.encode())
                .hasToString(withoutEnd(PEER.encode(), 1) + "10" + "000100033a3a32");
        assertThat(PeerDescription.decode(more.encode())).hasValue(more);
    }

    @Test
    void description_askNodesOff_setsAFlag() {
        PeerDescription off = PEER.toBuilder().asksNodes(false).build();

        assertThat(off.encode()).hasToString(withoutEnd(PEER.encode(), 1) + "01");
        assertThat(PeerDescription.decode(off.encode())).contains(off);
    }

    @Test
    void description_unusedFlagsOfEarlierReleases_areIgnored() {
        byte[] value = HexFormat.of().parseHex(withoutEnd(PEER.encode(), 1) + "0a");

        assertThat(PeerDescription.decode(Bytes.copyOf(value))).hasValue(PEER);
    }

    /// The hexadecimal digits of a value, without its last bytes.
    private static String withoutEnd(Bytes value, int bytes) {
        return HexFormat.of().formatHex(value.toArray(), 0, value.length() - bytes);
    }

    static Stream<Layout> layouts() {
        return Stream.of(
                new Layout(
                        "registration",
                        NODE.encode(),
                        NODE,
                        """
                        9c41 4d 01 0006 0005 00000000fedcba98 0000019aa0f7d61b 05
                        0002 6831
                        0008 31302e302e302e37
                        0002 01ff
                        0000 | 00
                        """,
                        value -> PublishedNode.decode(NODE.key(), value).map(Object.class::cast)),
                new Layout(
                        "description",
                        PEER.encode(),
                        PEER,
                        """
                        1111
                        0003 302e31
                        000d 31302e302e302e313a34333730
                        0002 0002 6831 0005 68312ec3b6
                        0001 0008 31302e302e302e31
                        | 0000 | 00
                        """,
                        value -> PeerDescription.decode(value).map(Object.class::cast)),
                new Layout(
                        "mapping",
                        MAPPING.encode(),
                        MAPPING,
                        """
                        1f41
                        0008 31302e302e302e39
                        0002 6462
                        0002 6831
                        """,
                        value ->
                                NodeMapping.decode(NodeMapping.key(MAPPING.node()), value)
                                        .map(Object.class::cast)));
    }

    @Test
    void followedHost_isAppended_afterAllThatFormerVersionsRead() {
        FollowedHost followed =
                new FollowedHost(
                        "h2", Optional.of(MeshState.id(2)), Optional.of("::1"), Optional.empty());
        NodeMapping mapping =
                new NodeMapping(
                        MAPPING.node(),
                        new MappingValue(Optional.of("db"), 8001, true, true),
                        "10.0.0.9",
                        "h1",
                        Optional.of(followed));

        assertThat(mapping.encode())
                .hasToString(
                        MAPPING.encode()
                                + "03 0002 6832 01 0000000000000002 0000000000000102 01 0003 3a3a31"
                                        .replace(" ", "")
                                + "00");
        assertThat(NodeMapping.decode(mapping.key(), mapping.encode())).hasValue(mapping);
    }

    @Test
    void mapping_ofNoMember_setsAFlag() {
        NodeMapping plain =
                new NodeMapping(
                        MAPPING.node(),
                        new MappingValue(Optional.of("db"), 8001, false, false),
                        "10.0.0.9",
                        "h1",
                        Optional.empty());

        assertThat(plain.encode()).hasToString(MAPPING.encode() + "04");
        assertThat(NodeMapping.decode(plain.key(), plain.encode())).hasValue(plain);
    }

    @Test
    void clusterState_isAppended() {
        ClusterState split =
                new ClusterState(ClusterState.Kind.SPLIT, 9, List.of(FullName.parse("a@b")), "c");
        PublishedNode node = NODE.with(Optional.of(split));

        assertThat(node.encode())
                .hasToString(
                        withoutEnd(NODE.encode(), 1)
                                + "01 02 00000009 00000001 0003 614062 0001 63".replace(" ", ""));
        assertThat(PublishedNode.decode(NODE.key(), node.encode())).hasValue(node);
    }

    @Test
    void localAddress_comesBeforeTheClusterState() {
        Bytes value = new FieldWriter().string("::1").toBytes();
        Bytes longer =
                Bytes.copyOf(HexFormat.of().parseHex(withoutEnd(NODE.encode(), 3) + value + "00"));

        PublishedNode node = PublishedNode.decode(NODE.key(), longer).orElseThrow();

        assertThat(node.addresses().local()).hasValue("::1");
        assertThat(node.encode()).isEqualTo(longer);
    }

    @Test
    void relayPort_comesBeforeTheFlags() {
        Bytes value = PEER.toBuilder().relayPort(4372).build().encode();

        assertThat(value).hasToString(withoutEnd(PEER.encode(), 3) + "1114" + "00");
        assertThat(PeerDescription.decode(value))
                .hasValue(PEER.toBuilder().relayPort(4372).build());
        assertThat(PeerDescription.decode(PEER.encode()).map(PeerDescription::relayPort))
                .hasValue(0);
    }

    @Test
    void decode_wrongKeyKind_isEmpty() {
        Key other = new Key(999, NODE.key().name());

        assertThat(PublishedNode.decode(other, NODE.encode())).isEmpty();
        assertThat(NodeMapping.decode(other, MAPPING.encode())).isEmpty();
    }

    @Test
    void decode_unknownFlags_areIgnored() {
        byte[] value = NODE.encode().toArray();
        int flags = HexFormat.of().formatHex(value).indexOf("05000268") / 2;
        value[flags] |= (byte) 0xe0;

        assertThat(PublishedNode.decode(NODE.key(), Bytes.copyOf(value))).hasValue(NODE);
    }

    @Test
    void decode_valueOutOfRange_isEmpty() {
        Bytes portZero = new FieldWriter().u16(0).string("a").string("").string("h").toBytes();
        Bytes noAddress = new FieldWriter().u16(1).string("").string("").string("h").toBytes();
        Bytes noHosts =
                new FieldWriter().u16(1).string("").string("").u16(0).u16(1).string("a").toBytes();
        Bytes manyHosts = new FieldWriter().u16(1).string("").string("").u16(0xffff).toBytes();

        assertThat(NodeMapping.decode(NodeMapping.key(MAPPING.node()), portZero)).isEmpty();
        assertThat(NodeMapping.decode(NodeMapping.key(MAPPING.node()), noAddress)).isEmpty();
        assertThat(PeerDescription.decode(noHosts)).isEmpty();
        assertThat(PeerDescription.decode(manyHosts)).isEmpty();
    }

    @Test
    void encode_tooLongForLengthField_isRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FieldWriter().bytes(Bytes.utf8("x".repeat(0x1_0000))))
                .withMessage("length: 65536 (expected: 0..65535)");
    }
}

package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ListingCodecTest {
    private static final CableView PLAIN =
            new CableView(
                    "a@h1",
                    "b@h2",
                    CableView.State.JOINED,
                    Treatment.OPEN,
                    Duration.ofNanos(3),
                    4,
                    5,
                    false,
                    NotResumableReason.UNKNOWN);
    private static final String FIELDS =
            "0000000000000007 0004 61406831 0004 62406832 01"
                    + "00 00 00 0000000000000003 0000000000000004 0000000000000005";
    private static final String BYTES =
            "00 00000040 00000001" // status, length, total
                    + "003a"
                    + FIELDS
                    + "00 00 00000000 00000000";

    @Test
    void cable_matchesGoldenBytesAndDecodesOnlyWhenComplete() {
        byte[] bytes = HexFormat.of().parseHex(BYTES.replace(" ", ""));
        ByteBuf out = Unpooled.buffer();
        ListingCodec.encode(Map.of(7L, PLAIN), out);
        assertThat(out).isEqualTo(Unpooled.wrappedBuffer(bytes));
        ByteBuf in = Unpooled.buffer();
        for (byte each : bytes) {
            assertThat(ListingCodec.decode(in)).isEmpty();
            in.writeByte(each);
        }
        assertThat(ListingCodec.decode(in)).contains(new CableListing(List.of(PLAIN), 1));
        assertThat(in.isReadable()).isFalse();
    }

    @Test
    void everyTreatment_isReadAsItWasWritten() {
        List<CableView> cables =
                List.of(
                        treated(Treatment.RESET),
                        treated(
                                new Treatment(
                                        Effect.stall(),
                                        new Effect.Slow(
                                                Duration.ZERO,
                                                Duration.ZERO,
                                                Optional.of(new Bandwidth(1_000_000_000))))),
                        treated(
                                new Treatment(
                                        Effect.stall(),
                                        new Effect.Slow(
                                                Duration.ofMillis(50), Duration.ofMillis(7)))));
        ByteBuf bytes = Unpooled.buffer();
        ListingCodec.encode(byId(cables), bytes);
        assertThat(ListingCodec.decode(bytes)).contains(new CableListing(cables, 3));
    }

    @Test
    void cables_beyondTheLimit_areCountedOnly() {
        int many = ListingCodec.MAX_BYTES / 50;
        ByteBuf bytes = Unpooled.buffer();
        ListingCodec.encode(byId(Collections.nCopies(many, PLAIN)), bytes);
        CableListing listing = ListingCodec.decode(bytes).orElseThrow();
        assertThat(listing.total()).isEqualTo(many);
        assertThat(listing.cables()).hasSizeBetween(many / 2, many - 1);
    }

    @Test
    void fieldsOfALaterVersion_areSkipped() {
        String longer =
                BYTES.replace("00 00000040", "00 00000042").replace("003a", "003c") + "00ff";
        ByteBuf bytes = Unpooled.wrappedBuffer(HexFormat.of().parseHex(longer.replace(" ", "")));
        assertThat(ListingCodec.decode(bytes)).contains(new CableListing(List.of(PLAIN), 1));
    }

    @Test
    void listing_withBadFields_isMalformed() {
        for (String bad :
                List.of(
                        "03 00000004 00000000",
                        "00 00000003 000000",
                        "00 7fffffff 00000000",
                        "00 00000006 00000001 0033",
                        "00 00000036 00000001 0030" + FIELDS,
                        BYTES.replace("62406832 01", "62406832 03"),
                        BYTES.replace("01" + "00 00 00", "01" + "02 00 00"),
                        BYTES.replace("01" + "00 00 00", "01" + "00 03 00"),
                        BYTES.replace("0004 61406831", "0000 61406831"))) {
            ByteBuf in = Unpooled.wrappedBuffer(HexFormat.of().parseHex(bad.replace(" ", "")));
            assertThatThrownBy(() -> ListingCodec.decode(in))
                    .as(bad)
                    .isInstanceOf(CorruptedFrameException.class);
        }
    }

    private static Map<Long, CableView> byId(List<CableView> cables) {
        Map<Long, CableView> byId = new TreeMap<>();
        cables.forEach(cable -> byId.put(byId.size() + 1L, cable));
        return byId;
    }

    private static CableView treated(Treatment treatment) {
        return new CableView(
                "?@h1",
                "ä@h2",
                CableView.State.WAITING,
                treatment,
                Duration.ofSeconds(1),
                Long.MAX_VALUE,
                0,
                false,
                NotResumableReason.UNKNOWN);
    }
}

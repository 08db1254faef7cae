package io.epmesh.addon.relay.proxy;

import io.epmesh.addon.relay.api.CableListing;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.NotResumableReason;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The wire format of the answer to [TrunkRequest.ListCables], defined only here:
///
/// ```
/// status:8=0 length:32 total:32 cable*             length of all that follows, at most 4 MiB
/// cable    size:16 id:64 source target state:8 treatment age:64 toTarget:64 toSource:64
///          resumable:8 obstacle:8 limits
/// limits     toTarget:32 toSource:32, in bytes per second; 0 for none
/// treatment  0:8 effect effect (to the target, to the source)   or   1:8 (reset)
/// effect     0:8 (open)   or   1:8 latency:64 jitter:64   or   2:8 (stalled)
/// ```
///
/// A name is a 16-bit length and UTF-8; durations are in nanoseconds. A cable has a size because
/// later versions append fields to it.
final class ListingCodec {
    /// The maximum size of an answer. Cables that do not fit are omitted, but are included in
    /// `total`.
    static final int MAX_BYTES = 4 << 20;

    private static final int STATUS_BYTES = 1;
    private static final int LENGTH_BYTES = 4;
    private static final int TOTAL_BYTES = 4;
    private static final int MAX_CABLE_BYTES = 2 * (2 + TrunkCodec.MAX_NAME_BYTES) + 128;
    private static final List<CableView.State> STATES =
            List.of(CableView.State.WAITING, CableView.State.JOINED, CableView.State.BROKEN);

    private ListingCodec() {}

    /// Encodes a listing of `cables`, which are keyed by id.
    static void encode(Map<Long, CableView> cables, ByteBuf out) {
        out.writeByte(TrunkAnswer.JOINED.code());
        int start = out.writerIndex();
        out.writeInt(0).writeInt(cables.size());
        for (Map.Entry<Long, CableView> cable : cables.entrySet()) {
            if (out.writerIndex() - start + MAX_CABLE_BYTES > MAX_BYTES) {
                break;
            }
            encode(cable.getKey(), cable.getValue(), out);
        }
        out.setInt(start, out.writerIndex() - start - LENGTH_BYTES);
    }

    private static void encode(long id, CableView cable, ByteBuf out) {
        int start = out.writerIndex();
        out.writeShort(0).writeLong(id);
        TrunkCodec.writeName(out, cable.source());
        TrunkCodec.writeName(out, cable.target());
        out.writeByte(STATES.indexOf(cable.state()));
        if (cable.treatment().equals(Treatment.RESET)) {
            out.writeByte(1);
        } else {
            out.writeByte(0);
            encode(cable.treatment().toTarget(), out);
            encode(cable.treatment().toSource(), out);
        }
        out.writeLong(cable.age().toNanos())
                .writeLong(cable.bytesToTarget())
                .writeLong(cable.bytesToSource())
                .writeBoolean(cable.resumable())
                .writeByte(cable.notResumableReason().code())
                .writeInt((int) Bandwidth.encode(cable.treatment().toTarget().bandwidth()))
                .writeInt((int) Bandwidth.encode(cable.treatment().toSource().bandwidth()));
        out.setShort(start, out.writerIndex() - start - 2);
    }

    private static void encode(Effect effect, ByteBuf out) {
        switch (effect) {
            case Effect.Open() -> out.writeByte(0);
            case Effect.Slow(Duration latency, Duration jitter, _) ->
                    out.writeByte(1).writeLong(latency.toNanos()).writeLong(jitter.toNanos());
            case Effect.Stall() -> out.writeByte(2);
            case Effect.Reset() -> throw new IllegalStateException("a reset has its own code");
        }
    }

    /// Reads an answer; empty while it is incomplete.
    ///
    /// @throws CorruptedFrameException if the bytes are not an answer
    static Optional<CableListing> decode(ByteBuf in) {
        if (in.readableBytes() < STATUS_BYTES + LENGTH_BYTES) {
            return Optional.empty();
        }
        int status = in.getByte(in.readerIndex());
        int length = in.getInt(in.readerIndex() + STATUS_BYTES);
        if (status != TrunkAnswer.JOINED.code() || length < TOTAL_BYTES || length > MAX_BYTES) {
            throw new CorruptedFrameException(
                    "cables: status %d, %d bytes (expected: 0, and %d..%d)"
                            .formatted(status, length, TOTAL_BYTES, MAX_BYTES));
        }
        if (in.readableBytes() < STATUS_BYTES + LENGTH_BYTES + length) {
            return Optional.empty();
        }
        ByteBuf body = in.skipBytes(STATUS_BYTES + LENGTH_BYTES).readSlice(length);
        try {
            int total = body.readInt();
            List<CableView> cables = new ArrayList<>();
            while (body.isReadable()) {
                cables.add(cable(body.readSlice(body.readUnsignedShort())));
            }
            return Optional.of(new CableListing(cables, total));
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new CorruptedFrameException("cables: " + e.getMessage(), e);
        }
    }

    private static CableView cable(ByteBuf in) {
        // Skip the cable's id, which is used only in the remote relay's log.
        in.skipBytes(Long.BYTES);
        CableView cable =
                new CableView(
                        TrunkCodec.readName(in),
                        TrunkCodec.readName(in),
                        STATES.get(in.readUnsignedByte()),
                        treatment(in),
                        Duration.ofNanos(in.readLong()),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean(),
                        NotResumableReason.of(in.readUnsignedByte()));
        return cable.with(effect -> effect.with(Bandwidth.decode(in.readUnsignedInt())));
    }

    private static Treatment treatment(ByteBuf in) {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 0 -> new Treatment(effect(in), effect(in));
            case 1 -> Treatment.RESET;
            default -> throw new IllegalArgumentException("treatment " + kind);
        };
    }

    private static Effect effect(ByteBuf in) {
        int kind = in.readUnsignedByte();
        return switch (kind) {
            case 0 -> Effect.open();
            case 1 ->
                    new Effect.Slow(
                            Duration.ofNanos(in.readLong()), Duration.ofNanos(in.readLong()));
            case 2 -> Effect.stall();
            default -> throw new IllegalArgumentException("effect " + kind);
        };
    }
}

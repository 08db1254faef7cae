package io.epmesh.gossip.wire;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Holds messages until the end of a step. Their common header is known then, and all messages to
/// one peer can go together. Owned by the gossip thread.
public final class Outbox {
    private final Parts parts;
    private final Supplier<Header> header;
    private final Map<PeerId, List<Message>> pending = new LinkedHashMap<>();
    private final Map<Header, Message> replies = new LinkedHashMap<>();
    private Optional<Message> toUnoccupied = Optional.empty();

    public Outbox(Parts parts, Supplier<Header> header) {
        this.parts = parts;
        this.header = header;
    }

    public void send(PeerId to, Message message) {
        pending.computeIfAbsent(to, _ -> new ArrayList<>()).add(message);
    }

    /// Sends to the incarnation that wrote a header, since a clone with the same id may be running
    /// too.
    public void reply(Header to, Message message) {
        replies.put(to, message);
    }

    /// Sends to an unknown peer, at an address that the network picks.
    public void seek(Message message) {
        toUnoccupied = Optional.of(message);
    }

    public List<Packet> drain() {
        List<Packet> packets = new ArrayList<>();
        Header from = header.get();
        pending.forEach((to, messages) -> {
            Function<Bytes, Packet> address = bytes -> new Packet.To(to, bytes);
            bundle(messages, from).forEach(it -> pack(it, from, address, packets));
        });
        toUnoccupied.ifPresent(message -> pack(message, from, Packet.ToUnoccupied::new, packets));
        replies.forEach((to, message) -> {
            long incarnation = to.heartbeat().incarnation();
            pack(
                    message,
                    from,
                    bytes -> new Packet.ToIncarnation(to.sender(), incarnation, bytes),
                    packets);
        });
        replies.clear();
        pending.clear();
        toUnoccupied = Optional.empty();
        return packets;
    }

    /// Packs the messages into as few bundles as possible, in their order.
    private static List<Message> bundle(List<Message> messages, Header from) {
        if (messages.size() == 1) {
            return messages; // saves encoding the message to learn its size
        }
        List<List<Message>> batches =
                Batches.of(messages, it -> MessageCodec.encode(from, it).length, Limits.PART_BYTES);
        return batches.stream().map(it -> it.size() == 1 ? it.getFirst() : new Bundle(it)).toList();
    }

    private void pack(
            Message message, Header from, Function<Bytes, Packet> address, List<Packet> packets) {
        byte[] whole = MessageCodec.encode(from, message);
        if (whole.length <= Limits.PART_BYTES) {
            packets.add(address.apply(Bytes.wrap(whole)));
            return;
        }
        for (Message part : parts.split(whole)) {
            packets.add(address.apply(Bytes.wrap(MessageCodec.encode(from, part))));
        }
    }
}

package io.epmesh.gossip;

/// Limits of the replicated state and its messages. A write beyond them is refused before it is
/// acknowledged; a message beyond them is malformed.
public final class Limits {
    /// Bytes of a key's name: a full node name of 255 code points on both sides of the `@`.
    public static final int KEY_BYTES = 2_048;

    /// Bytes of one value: EPMD's Extra field (1,020) and room to describe a node.
    public static final int VALUE_BYTES = 8_192;

    /// Entries that one peer may publish: a node at each port of its host, plus 64 entries about
    /// the peer itself. Other peers quarantine (ignore the entries of) a peer that publishes more.
    public static final int OWNER_ENTRIES = 65_536 + 64;

    /// Bytes of all keys and values of one owner: 256 for each entry. Other peers quarantine an
    /// owner with more.
    public static final long OWNER_BYTES = 16 << 20;

    /// Peers known at once. At the limit, a new peer replaces the peer that has been down longest.
    /// If no peer is down, the new peer is ignored.
    public static final int OWNERS = 16_384;

    /// Mappings in the mesh. A local write beyond this limit is refused. Writes of other peers are
    /// always accepted, since peers that refused different writes would never converge.
    public static final int MAPPINGS = 100_000;

    /// Bytes of all mappings' keys and values. The whole state fits into one message and one
    /// record, and a heap of 256 MiB holds it next to a copy that is being sent (a full heap ends
    /// the peer).
    public static final long MAPPINGS_BYTES = 16 << 20;

    /// Changes of mappings in one write.
    public static final int CHANGES = 10_000;

    /// Writers in the version vector. Each incarnation of a peer that writes a mapping adds a
    /// writer.
    public static final int WRITERS = 65_536;

    /// Earlier writes that one write can supersede. There are several only if a key has concurrent
    /// values.
    public static final int SUPERSEDED = 4_096;

    /// Bytes of one message before it is split into parts. The largest message holds all mappings
    /// of one writer: up to 32 MiB if an older release wrote them, plus framing.
    public static final int MESSAGE_BYTES = 40 << 20;

    /// Payload bytes in each part of a split message. Messages up to this size are not split.
    public static final int PART_BYTES = 32 << 10;

    /// Bytes of all messages that are being reassembled.
    public static final int REASSEMBLY_BYTES = 64 << 20;

    /// Bytes that wait to be sent, to all peers together: the largest message, and room for small
    /// ones. With reassembly and the inbox, messages in flight take half a heap of 256 MiB at most.
    public static final int UNSENT_BYTES = 46 << 20;

    /// Deltas of its own entries that an owner keeps for peers that lag behind.
    public static final int DELTAS = 256;

    private Limits() {}
}

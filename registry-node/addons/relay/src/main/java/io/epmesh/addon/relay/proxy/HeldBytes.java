package io.epmesh.addon.relay.proxy;

/// Tracks the buffer memory of all cables (relayed connections): data that has been read from a
/// sender but not yet written to the receiver's socket. Confined to the event loop.
///
/// At the soft limit, a direction of a cable that has buffered data stops reading until that data
/// is sent. A direction with nothing buffered continues with [small reads][ReadSizes]. So cables
/// never wait for each other, and each further blocked receiver ties up only one small buffer.
///
/// Some reads cannot be postponed: TLS delivers whole records, and a sender that closes while its
/// cable is stalled is read to the end. So there is also a hard limit, twice as high, at which
/// cables are reset.
final class HeldBytes {
    private final long limit;
    private long bytes;

    HeldBytes(long limit) {
        this.limit = limit;
    }

    /// Adjusts the count. `change` is negative if data was sent or dropped.
    void add(long change) {
        bytes += change;
    }

    /// Whether busy cables may use large buffers, which is allowed only below a quarter of the
    /// limit. A blocked cable keeps its buffer, so a few large buffers could otherwise exhaust the
    /// limit and slow down all other cables.
    boolean hasRoomForLargeReads() {
        return bytes < limit / 4;
    }

    /// Whether the soft limit is reached, so that cables with buffered data must stop reading.
    boolean isFull() {
        return bytes >= limit;
    }

    /// Whether a cable must be reset to make room.
    boolean isOverHardLimit() {
        return bytes > 2 * limit;
    }
}

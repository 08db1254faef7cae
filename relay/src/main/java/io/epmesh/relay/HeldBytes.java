package io.epmesh.relay;

/// The memory that all cables hold together: data that was read, and that the kernel has not yet
/// taken for its receiver. Owned by the event loop.
///
/// At the limit, a direction that holds data waits until that is gone. One that holds none goes on
/// in [small reads][ReadSizes]. So no cable waits for another, and a receiver that stalls then
/// costs only one small read.
///
/// Not every read can be put off: TLS delivers whole records, and a sender that closes during a cut
/// is read to its end. So there is a second limit, twice as high, at which cables are reset.
final class HeldBytes {
    private final long limit;
    private long bytes;

    HeldBytes(long limit) {
        this.limit = limit;
    }

    /// @param change negative if data was sent or dropped
    void add(long change) {
        bytes += change;
    }

    /// Whether busy cables may use large buffers. A cable that stalls keeps its buffer, so they get
    /// only the first quarter of the limit. Otherwise a few of them would slow down all others.
    boolean hasRoomForLargeReads() {
        return bytes < limit / 4;
    }

    /// Whether cables that hold data must wait with reading more.
    boolean isFull() {
        return bytes >= limit;
    }

    /// Whether a cable must be reset to make room.
    boolean isOverdrawn() {
        return bytes > 2 * limit;
    }
}

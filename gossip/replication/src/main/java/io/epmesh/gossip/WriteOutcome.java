package io.epmesh.gossip;

/// The outcome of a write.
public sealed interface WriteOutcome {
    /// The write happened, and survives kill -9 of all peers.
    ///
    /// @param changed false if it found nothing to remove, or repeated what was there
    record Done(boolean changed) implements WriteOutcome {
        /// A write that has changed something.
        public Done() {
            this(true);
        }
    }

    /// The write did not happen, and will not. The reason is one sentence.
    record Refused(String reason) implements WriteOutcome {}

    /// The write may have happened, or may still happen. The reason is one sentence.
    record Unknown(String reason) implements WriteOutcome {}
}

package io.epmesh.gossip.runtime;

import io.epmesh.gossip.MembershipStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What gossip has done since it started.
///
/// @param sent by type; a message to several peers counts once for each
/// @param received by type
/// @param queued events that wait for the gossip thread now
/// @param dropped events that were lost because the queue was full
/// @param stalls how often the gossip or journal thread was busy for 5 s without a pause
/// @param writers the writer ids in use, of at most [io.epmesh.gossip.Limits#WRITERS]
/// @param syncs how long disk syncs took
public record GossipStatistics(
        List<Count> sent,
        List<Count> received,
        int queued,
        long dropped,
        long stalls,
        int writers,
        MembershipStatistics membership,
        Timings syncs) {
    public GossipStatistics {
        sent = List.copyOf(sent);
        received = List.copyOf(received);
    }

    /// Messages of one type.
    ///
    /// @param bytes their total size, without the network's overhead
    public record Count(String type, long messages, long bytes) {}

    /// A histogram of durations.
    ///
    /// @param sum of all durations
    /// @param buckets in ascending order
    public record Timings(Duration sum, List<Bucket> buckets) {
        public Timings {
            buckets = List.copyOf(buckets);
        }

        /// One range of durations.
        ///
        /// @param bound the upper limit, included; empty for the last bucket
        public record Bucket(Optional<Duration> bound, long count) {}
    }
}

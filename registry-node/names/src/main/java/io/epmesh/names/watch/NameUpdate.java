package io.epmesh.names.watch;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.util.List;

/// One message to a client that watches names. Messages form batches, and a batch is either a full
/// snapshot or the changes since the previous batch.
///
/// @param more whether another part of the same batch follows
/// @param version the version that the client has once the batch is complete
/// @param nodes the current entries of the names in this part
/// @param gone names that no longer have an entry; empty in a snapshot
public record NameUpdate(
        Kind kind, boolean more, NameVersion version, List<NodeEntry> nodes, List<FullName> gone) {
    /// The kind of a batch.
    public enum Kind {
        /// Only the names that have changed since the previous batch.
        CHANGES,
        /// All names. The client drops any others that it holds.
        SNAPSHOT
    }
}

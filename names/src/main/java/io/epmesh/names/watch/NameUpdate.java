package io.epmesh.names.watch;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.util.List;

/// Part of a snapshot of the watched names, or of the changes since the last batch.
///
/// @param more whether another part of the same batch follows
/// @param version what the client knows after the last part
/// @param nodes the current entries of names
/// @param gone names that no longer have an entry; none in a snapshot
public record NameUpdate(
        Kind kind, boolean more, NameVersion version, List<NodeEntry> nodes, List<FullName> gone) {
    /// The kind of a batch.
    public enum Kind {
        /// What has changed.
        CHANGES,
        /// All names. The client drops any others that it holds.
        SNAPSHOT
    }
}

package io.epmesh.gossip.status;

import io.epmesh.gossip.PeerId;
import java.util.Optional;

/// A difference between another peer's state and this peer's. If both numbers are 0, the entries
/// are equal, but the peers disagree on whether the owner is living or quarantined, or on the
/// verification of its entries.
///
/// @param owner the peer that owns the entries; empty for mappings and cuts, which have no owner
/// @param missing changes that the other peer does not have
/// @param ahead changes that this peer does not have
public record Difference(Optional<PeerId> owner, long missing, long ahead) {}

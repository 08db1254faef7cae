package io.epmesh.gossip.survey;

import io.epmesh.gossip.PeerId;
import java.util.Optional;

/// A difference between another peer's state and this one's. If both numbers are 0, the entries are
/// equal, but only one of the peers counts the owner as living, or their verdicts differ.
///
/// @param owner of the entries; empty for mappings and cuts
/// @param missing changes that the other peer does not have
/// @param ahead changes that this peer does not have
public record Difference(Optional<PeerId> owner, long missing, long ahead) {}

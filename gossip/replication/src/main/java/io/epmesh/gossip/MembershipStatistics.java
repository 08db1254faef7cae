package io.epmesh.gossip;

/// What membership has observed since this peer started.
///
/// @param healthMultiplier stretches all timeouts now; 1 on a healthy peer
/// @param suspicions how often a peer became suspect here, by a probe or a report
/// @param refutations how often this peer has refuted a suspicion of itself
public record MembershipStatistics(int healthMultiplier, long suspicions, long refutations) {}

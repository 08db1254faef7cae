package io.epmesh.gossip.entries;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Snapshot;

/// A snapshot, and its changes since the previous one.
public record Publication(Snapshot snapshot, Changes changes) {}

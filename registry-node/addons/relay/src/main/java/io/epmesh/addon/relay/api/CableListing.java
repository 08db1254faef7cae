package io.epmesh.addon.relay.api;

import java.util.List;

/// The cables of one relay at one moment. Immutable.
///
/// @param cables oldest first; as many as a listing can hold
/// @param total how many the relay has
public record CableListing(List<CableView> cables, int total) {
    public CableListing {
        cables = List.copyOf(cables);
    }
}

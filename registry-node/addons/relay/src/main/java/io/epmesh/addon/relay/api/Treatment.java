package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;

/// The effects that a relay applies to the two directions of a cable (a relayed connection).
/// Immutable.
///
/// @param toTarget the effect on data from the node that opened the connection
/// @param toSource the effect on data from the other node
public record Treatment(Effect toTarget, Effect toSource) {
    /// Data passes both ways without delay.
    public static final Treatment OPEN = new Treatment(Effect.open(), Effect.open());

    /// Both connections of the cable are reset, and so are new ones.
    public static final Treatment RESET = new Treatment(Effect.reset(), Effect.reset());

    /// {@return whether data is held back in either direction}
    public boolean stalls() {
        return toTarget instanceof Effect.Stall || toSource instanceof Effect.Stall;
    }

    /// A reset in one direction ends the whole cable, so it applies to both.
    public Treatment {
        if (toTarget instanceof Effect.Reset || toSource instanceof Effect.Reset) {
            toTarget = Effect.reset();
            toSource = Effect.reset();
        }
    }
}

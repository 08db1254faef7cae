package io.epmesh.chaos.scenes;

import java.util.Locale;

/// One attempt to connect, which callers of every [DirectedLink] make.
///
/// @param from the number of the caller's host
record Call(Round round, int from, Target target) {
    boolean isLocal() {
        return from == target.host();
    }

    /// The same call in the first round, before the scene's [Change] is applied.
    Call before() {
        return new Call(Round.BEFORE, from, target);
    }

    @Override
    public String toString() {
        return "from h%d to %s, %s the change"
                .formatted(from, target.name(), round.name().toLowerCase(Locale.ROOT));
    }
}

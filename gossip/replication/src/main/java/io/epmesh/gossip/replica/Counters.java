package io.epmesh.gossip.replica;

import io.epmesh.base.bytes.MalformedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/// Counts received messages that could not be used. Owned by the gossip thread.
final class Counters {
    private static final Logger LOG = System.getLogger(Counters.class.getName());

    private long malformed;
    private long unknown;

    void malformed(MalformedException reason) {
        malformed++;
        if (Long.bitCount(malformed) == 1) { // logs only the 1st, 2nd, 4th, …
            LOG.log(
                    Level.WARNING,
                    "malformed messages so far: {0}; latest: {1}",
                    malformed,
                    reason.getMessage());
        }
    }

    void unknown(int type) {
        unknown++;
        if (Long.bitCount(unknown) == 1) {
            LOG.log(
                    Level.INFO,
                    "messages of unknown types so far: {0}; latest type: {1}. A peer runs a newer"
                            + " version",
                    unknown,
                    type);
        }
    }

    long malformedCount() {
        return malformed;
    }

    long unknownCount() {
        return unknown;
    }
}

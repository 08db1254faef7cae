package io.epmesh.chaos.scenarios.commands;

import java.util.SplittableRandom;

/// A caller and a target on [RelayedHosts].
///
/// @param onLoopback whether the target listens only on loopback
record RelayedPair(Caller caller, Target target, Name name, boolean onLoopback) {
    /// Where the caller and `doctor` run.
    enum Caller {
        /// `doctor` runs in the peer's container, and the caller in the one next to it.
        PEER_CONTAINER,
        DOCKER_HOST,
        HOST,
        FORWARDED_PORT,
        MEMBER,

        /// A member without a peer, which the peer that it asks does not relay for.
        MEMBER_WITHOUT_RELAY
    }

    enum Target {
        CONTAINER_OF_DOCKER_HOST,
        CONTAINER_OF_HOST,
        HOST,
        MEMBER
    }

    /// The target's host part. Outside a container, a node's own host is its host.
    enum Name {
        OWN_NAME,
        OWN_ADDRESS,
        HOST_NAME,
        HOST_ADDRESS
    }

    static RelayedPair of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new RelayedPair(
                NodePair.any(random, Caller.values()),
                NodePair.any(random, Target.values()),
                NodePair.any(random, Name.values()),
                random.nextInt(4) == 0);
    }
}

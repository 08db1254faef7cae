package io.epmesh.simulator;

/// A kind of fault. Each seed switches some of them off, and draws for each of the others how often
/// it strikes.
enum FaultClass {
    /// Messages are lost at random.
    LOSS,
    /// Messages arrive twice.
    DUPLICATION,
    /// Messages take up to two seconds, each a different time, so that they overtake each other.
    DELAY,
    /// Some hosts hear others but are not heard by them.
    ONE_WAY,
    /// Two groups are cut off from each other, but both reach one host between them.
    BRIDGE,
    /// Groups are cut off from each other.
    ISLANDS,
    /// One, some or all hosts are killed (kill -9) and lose power.
    CRASH,
    /// Processes are frozen.
    PAUSE,
    /// A host starts with a copy of another host's data directory.
    CLONE,
    /// A host starts with an old copy of its data directory, sometimes with its clock set back too.
    ROLLBACK,
    /// A wall clock jumps by up to a day.
    CLOCK_STEP,
    /// A disk refuses writes, but some of them reach it all the same.
    DISK_REFUSES,
    /// A disk takes seconds to sync.
    DISK_SLOW,
    /// The network suspects healthy peers.
    FALSE_SUSPICION,
    /// A peer leaves the mesh, and comes back later.
    LEAVE,
    /// During a partition, a peer forgets another one that it believes to be gone.
    FORGET,
    /// A host is installed again, at its address but without its data directory.
    REPLACEMENT,
    /// A host is far away, with a round trip of up to a second.
    SLOW_LINK,
    /// All hosts reach only one or two hubs.
    HUBS,
    /// Some hosts accept no connections, as behind a NAT.
    DIAL_ONLY,
    /// Groups are cut off from each other, and 25 hours pass before they meet again.
    DAYS_APART
}

package io.epmesh.simulator;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.mappings.JournalCodec;
import io.epmesh.gossip.mappings.Mappings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A data directory: the identity, and a journal that may lose its unsynced end in a crash.
final class SimulatedDisk {
    private Optional<Identity> identity = Optional.empty();
    private final List<Bytes> records = new ArrayList<>();
    private int synced;

    /// The addresses where peers were met.
    Set<InetSocketAddress> met = Set.of();

    /// Creates and stores the identity of the next incarnation, as [Identity#load] does with files.
    Identity nextIncarnation(RandomGenerator random, long micros) {
        identity = Optional.of(Identity.next(identity, random, micros));
        return identity.get();
    }

    /// Makes the peer take a new id at its next start.
    void forgetIdentity() {
        identity = Optional.empty();
    }

    /// Appends a record, and returns the new number of records.
    int append(Bytes record) {
        records.add(record);
        return records.size();
    }

    void sync(int length) {
        synced = Math.max(synced, Math.min(length, records.size()));
    }

    void syncAll() {
        synced = records.size();
    }

    /// Removes the last record, as a disk does when it refuses a write.
    void withdraw(int length) {
        if (records.size() == length && synced < length) {
            records.removeLast();
        }
    }

    /// Simulates a power failure. Some of the unsynced records survive, but only whole ones,
    /// because the next start cuts off a torn one.
    void tear(RandomGenerator random) {
        int kept = synced + random.nextInt(records.size() - synced + 1);
        records.subList(kept, records.size()).clear();
        synced = kept;
    }

    SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk();
        copy.identity = identity;
        copy.met = met;
        copy.records.addAll(records);
        copy.synced = records.size();
        return copy;
    }

    /// The mappings that a peer would restore from this disk.
    Mappings restored() {
        Mappings restored = Mappings.EMPTY;
        try {
            for (Bytes record : records) {
                restored = JournalCodec.replay(restored, record.toArray());
            }
        } catch (MalformedException e) {
            throw new Violation(Invariant.NO_BUG, "cannot read the journal: %s", e.getMessage());
        }
        return restored;
    }
}

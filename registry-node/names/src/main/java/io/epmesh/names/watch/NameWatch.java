package io.epmesh.names.watch;

import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameIterator;
import io.epmesh.names.watch.NameUpdate.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Produces the updates for a client that watches names: first a snapshot of all matching names,
/// then the changes. The watch tracks the client's version, and builds each part of a batch on
/// demand from the latest history. Nothing is queued, and a slow client sees several changes to a
/// name coalesced into one. Not thread-safe.
public final class NameWatch {
    /// Maximum names per part, so that a part easily fits into a frame.
    private static final int MAX_NAMES = 100;

    /// Maximum names scanned per part, so that the event loop serves others in between.
    private static final int MAX_SCANNED = 2_000;

    private final Supplier<NameHistory> newest;
    private final Optional<Glob> glob;

    /// The version that the client has after the last complete batch.
    private Optional<NameVersion> known;

    /// Whether the first part, which is always sent, is still to come.
    private boolean isFirst = true;

    /// The batch in progress.
    private Optional<Batch> inProgress = Optional.empty();

    /// A snapshot or a set of changes, which is sent in one or more parts.
    ///
    /// @param version the version that the client has once the batch is complete
    /// @param names the names still to be sent
    private record Batch(Kind kind, NameVersion version, Iterator<FullName> names) {}

    /// Creates a watch.
    ///
    /// @param newest supplies the current history
    /// @param glob selects the names to watch; empty for all names
    /// @param since the version to resume from, as sent by an earlier watch of the same names
    public NameWatch(
            Supplier<NameHistory> newest, Optional<Glob> glob, Optional<NameVersion> since) {
        this.newest = newest;
        this.glob = glob;
        this.known = since;
    }

    /// Returns the next part, and records it as delivered.
    ///
    /// @return empty if the client is up to date; the first call always returns a part
    public Optional<NameUpdate> next() {
        NameHistory now = newest.get();
        if (inProgress.isEmpty() && !isFirst && known.equals(Optional.of(now.version()))) {
            return Optional.empty();
        }
        Batch batch = inProgress.orElseGet(() -> begin(now));
        NameUpdate part = part(batch, now);
        boolean mustSend =
                isFirst
                        || inProgress.isPresent()
                        || part.more()
                        || !part.nodes().isEmpty()
                        || !part.gone().isEmpty()
                        || !batch.version().equals(now.version());
        isFirst = false;
        inProgress = part.more() ? Optional.of(batch) : Optional.empty();
        if (!part.more()) {
            known = Optional.of(batch.version());
        }
        return mustSend ? Optional.of(part) : Optional.empty();
    }

    private Batch begin(NameHistory now) {
        return known.filter(now::remembers)
                .map(from -> changes(from, now))
                // Changes during the snapshot are sent again after it.
                .orElseGet(() ->
                        new Batch(
                                Kind.SNAPSHOT,
                                now.version(),
                                new NameIterator(() -> newest.get().table())));
    }

    /// Builds the next batch of changes. It merges as many consecutive versions as fit into one
    /// part, listing each name once. A version that is too large for one part forms a batch by
    /// itself.
    private Batch changes(NameVersion from, NameHistory now) {
        Set<FullName> names = new LinkedHashSet<>();
        long number = from.number();
        for (int scanned = 0; number < now.version().number() && scanned < MAX_SCANNED; scanned++) {
            List<FullName> changed = now.changedBy(number + 1);
            if (names.size() + changed.size() > MAX_NAMES) {
                if (names.isEmpty()) {
                    return changes(now, number + 1, changed);
                }
                break;
            }
            changed.stream().filter(this::matches).forEach(names::add);
            number++;
        }
        return changes(now, number, names);
    }

    private static Batch changes(NameHistory now, long number, Iterable<FullName> names) {
        return new Batch(
                Kind.CHANGES, new NameVersion(now.version().run(), number), names.iterator());
    }

    private NameUpdate part(Batch batch, NameHistory now) {
        List<NodeEntry> nodes = new ArrayList<>();
        List<FullName> gone = new ArrayList<>();
        Iterator<FullName> names = batch.names();
        for (int scanned = 0;
                scanned < MAX_SCANNED && nodes.size() + gone.size() < MAX_NAMES && names.hasNext();
                scanned++) {
            FullName name = names.next();
            if (matches(name)) {
                Optional<NodeEntry> entry = now.winner(name);
                entry.ifPresent(nodes::add);
                if (entry.isEmpty() && batch.kind() == Kind.CHANGES) {
                    gone.add(name);
                }
            }
        }
        return new NameUpdate(batch.kind(), names.hasNext(), batch.version(), nodes, gone);
    }

    private boolean matches(FullName name) {
        return glob.isEmpty() || glob.get().matches(name);
    }
}

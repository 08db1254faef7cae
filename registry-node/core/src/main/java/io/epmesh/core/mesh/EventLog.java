package io.epmesh.core.mesh;

import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventHistory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All events that this peer has seen: keeps the newest, logs each, and notifies listeners.
/// Thread-safe.
public final class EventLog {
    /// Named so that log lines show `events` as their source.
    private static final Logger LOG = System.getLogger("io.epmesh.core.events");

    private static final Map<String, Level> LEVELS =
            Stream.of(Event.Kind.values())
                    .collect(Collectors.toUnmodifiableMap(Event.Kind::toString, Event.Kind::level));

    private final AtomicReference<EventHistory> history;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /// Creates an empty log.
    ///
    /// @param run an id that distinguishes this history from those of other peers and incarnations
    EventLog(int run) {
        this.history = new AtomicReference<>(EventHistory.begin(run));
    }

    EventHistory history() {
        return history.get();
    }

    /// Adds a listener that runs on the thread that adds events. Running the result removes the
    /// listener.
    Runnable onChange(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    /// Adds the events of one change.
    public void add(List<Event.Draft> drafts) {
        if (drafts.isEmpty()) {
            return;
        }
        Instant at = Instant.now();
        EventHistory before;
        EventHistory after;
        do {
            before = history.get();
            after = before.next(at, drafts);
        } while (!history.compareAndSet(before, after));
        after.after(Optional.of(before.last())).forEach(EventLog::log);
        listeners.forEach(Runnable::run);
    }

    private static void log(Event event) {
        LOG.log(LEVELS.getOrDefault(event.kind(), Level.INFO), "{0}", event);
    }
}

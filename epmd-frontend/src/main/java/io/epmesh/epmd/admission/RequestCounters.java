package io.epmesh.epmd.admission;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Counts events on the event loop. Any thread may read the counts.
public final class RequestCounters {
    public enum Event {
        CONNECTION,
        REPLY,
        HAND_OVER,
        VIOLATION,
        NOT_ALLOWED,
        TIMEOUT,
        TURNED_AWAY,
        ACCEPT_FAILURE,
        LOOKUP_FOUND,
        LOOKUP_MISSING
    }

    /// Invariant: the map has a counter for every event, and never changes after construction.
    private final Map<Event, LongAdder> counts = new EnumMap<>(Event.class);

    public RequestCounters() {
        for (Event event : Event.values()) {
            counts.put(event, new LongAdder());
        }
    }

    public void count(Event event) {
        adder(event).increment();
    }

    public EpmdStatistics statistics() {
        return new EpmdStatistics(
                adder(Event.CONNECTION).sum(),
                adder(Event.REPLY).sum(),
                adder(Event.HAND_OVER).sum(),
                adder(Event.VIOLATION).sum(),
                adder(Event.NOT_ALLOWED).sum(),
                adder(Event.TIMEOUT).sum(),
                adder(Event.TURNED_AWAY).sum(),
                adder(Event.ACCEPT_FAILURE).sum(),
                adder(Event.LOOKUP_FOUND).sum(),
                adder(Event.LOOKUP_MISSING).sum());
    }

    private LongAdder adder(Event event) {
        return Objects.requireNonNull(counts.get(event));
    }
}

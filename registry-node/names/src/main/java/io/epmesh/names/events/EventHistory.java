package io.epmesh.names.events;

import io.epmesh.names.LiveIterator;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pcollections.TreePMap;

/// The newest events that one peer has seen since it started. It is not replicated: each peer
/// reports what it saw itself, and when. Immutable; any thread.
public final class EventHistory {
    /// How many of the newest events are kept, a few hundred bytes each.
    public static final int MAX_EVENTS = 4_096;

    /// How many events about peers are kept beyond [#MAX_EVENTS]. Without them, the events of
    /// short-lived nodes would evict the record of the last partition within an hour.
    public static final int MAX_OLDER_PEER_EVENTS = 1_024;

    /// The maximum number of events of one kind that a single update records. The rest are
    /// summarized in one extra event, so that a host with 10,000 nodes does not evict all other
    /// events.
    public static final int MAX_PER_KIND = 50;

    private final EventId last;

    /// Invariant: the newest [#MAX_EVENTS] keys are consecutive, up to the number of `last`.
    private final TreePMap<Long, Event> events;

    private EventHistory(EventId last, TreePMap<Long, Event> events) {
        this.last = last;
        this.events = events;
    }

    /// {@return an empty history}
    ///
    /// @param run a random id that distinguishes this start of the peer from other starts
    public static EventHistory begin(int run) {
        return new EventHistory(new EventId(run, 0), TreePMap.empty());
    }

    /// {@return a copy of this history with the events of one update appended}
    ///
    /// @param at when this peer saw the update
    public EventHistory next(Instant at, List<Event.Draft> drafts) {
        TreePMap<Long, Event> kept = events;
        long number = last.number();
        for (Event.Draft draft : bounded(drafts)) {
            EventId id = new EventId(last.run(), ++number);
            kept = kept.plus(number, new Event(id, at, draft.kind().toString(), draft.fields()));
            Event expired = kept.get(number - MAX_EVENTS);
            if (expired != null && !isPeerEvent(expired)) {
                kept = kept.minus(number - MAX_EVENTS);
            } else if (kept.size() > MAX_EVENTS + MAX_OLDER_PEER_EVENTS) {
                kept = kept.minusFirstEntry();
            }
        }
        return new EventHistory(new EventId(last.run(), number), kept);
    }

    private static boolean isPeerEvent(Event event) {
        return event.kind().startsWith("peer-")
                || event.kind().equals(Event.Kind.STARTED.toString());
    }

    private static List<Event.Draft> bounded(List<Event.Draft> drafts) {
        if (drafts.size() <= MAX_PER_KIND) {
            return drafts;
        }
        List<Event.Draft> kept = new ArrayList<>();
        Map<Event.Kind, Integer> counts = new EnumMap<>(Event.Kind.class);
        for (Event.Draft draft : drafts) {
            if (counts.merge(draft.kind(), 1, Integer::sum) <= MAX_PER_KIND) {
                kept.add(draft);
            }
        }
        counts.forEach((kind, count) -> {
            if (count > MAX_PER_KIND) {
                kept.add(Event.Draft.of(kind).with("more", count - MAX_PER_KIND));
            }
        });
        return kept;
    }

    /// {@return the newest event's id}
    public EventId last() {
        return last;
    }

    /// Iterates lazily over the events after `known`, up to the last one of this history. Events
    /// dropped by then are skipped.
    ///
    /// @param known as in [#after]
    /// @param newest the newest history
    /// @return the events, oldest first
    public Iterator<Event> read(Optional<EventId> known, Supplier<EventHistory> newest) {
        long end = last.number();
        return new LiveIterator<>(
                () -> newest.get().events.headMap(end, true).keySet(),
                before(known),
                number -> Optional.ofNullable(newest.get().events.get(number)).stream().toList());
    }

    /// Lists the retained events that follow `known`.
    ///
    /// @param known the last event that the client has seen. All events are returned if it is
    ///   empty, older than all retained events, or from another start of the peer
    /// @return the events, oldest first
    public List<Event> after(Optional<EventId> known) {
        long from = before(known);
        return from == last.number()
                ? List.of()
                : List.copyOf(events.tailMap(from, false).values());
    }

    private long before(Optional<EventId> known) {
        return known.filter(id -> id.run() == last.run() && id.number() <= last.number())
                .map(EventId::number)
                .orElse(0L);
    }
}

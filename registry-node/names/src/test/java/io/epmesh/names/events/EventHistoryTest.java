package io.epmesh.names.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.events.Event.Draft;
import io.epmesh.names.events.Event.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventHistoryTest {
    private static final Draft DRAFT =
            Draft.of(Event.Kind.REGISTERED).with("node", "a@h1").with("port", 40001);
    private static final Instant AT = Instant.ofEpochMilli(1_763_637_188_123L);

    private EventHistory history = EventHistory.begin(0xcafe);

    @Test
    void after_knownId_returnsLaterEvents() {
        next(DRAFT, Draft.of(Kind.LOST));
        next(Draft.of(Kind.CONFLICT));
        assertThat(after("0000cafe-1")).containsExactly("lost", "conflict");
        assertThat(after("0000cafe-3")).isEmpty();
        assertThat(history.last()).hasToString("0000cafe-3");
    }

    @Test
    void after_unknownId_returnsAllEvents() {
        next(DRAFT, Draft.of(Kind.LOST));
        assertThat(after("0000beef-1")).as("of another run").hasSize(2);
        assertThat(after("0000cafe-9")).as("not given out yet").hasSize(2);
        assertThat(history.after(Optional.empty())).hasSize(2);
    }

    @Test
    void eventsOfPeers_outliveThoseOfNodes_withinALimit() {
        for (int i = 0; i < EventHistory.MAX_OLDER_PEER_EVENTS + 5; i++) {
            next(Draft.of(Kind.PEER_ORPHANED));
        }
        for (int i = 0; i < 2 * EventHistory.MAX_EVENTS; i++) {
            next(DRAFT);
        }
        List<Event> all = history.after(Optional.empty());
        assertThat(all).hasSize(EventHistory.MAX_EVENTS + EventHistory.MAX_OLDER_PEER_EVENTS);
        assertThat(all.getFirst().id().number()).isEqualTo(6);
        assertThat(history.read(Optional.empty(), () -> history)).toIterable().isEqualTo(all);
    }

    @Test
    void next_historyFull_evictsOldestAndLeavesGapInIds() {
        for (int i = 0; i < EventHistory.MAX_EVENTS + 10; i++) {
            next(DRAFT);
        }
        List<Event> all = history.after(EventId.parse("0000cafe-1"));
        assertThat(all).hasSize(EventHistory.MAX_EVENTS);
        assertThat(all.getFirst().id().number()).isEqualTo(11);
    }

    @Test
    void next_manyEventsOfOneKind_summarizesOnlyThatKind() {
        List<Draft> drafts = new ArrayList<>(Collections.nCopies(10_000, DRAFT));
        drafts.add(Draft.of(Kind.PEER_UP));
        history = history.next(AT, drafts);
        List<Event> told = history.after(Optional.empty());
        assertThat(told).hasSize(EventHistory.MAX_PER_KIND + 2);
        assertThat(told.get(EventHistory.MAX_PER_KIND).kind()).isEqualTo("peer-up");
        assertThat(told.getLast().kind()).isEqualTo("registered");
        assertThat(told.getLast().fields())
                .filteredOn(field -> field.key().equals("more"))
                .containsExactly(new Event.Field("more", "9950"));
    }

    @Test
    void toString_emptyOrSpecialValue_isQuoted() {
        next(
                Draft.of(Kind.MAPPED)
                        .with("node", "a@h1")
                        .with("address", "")
                        .with("by", "x y=\"z\"\\\n"));
        assertThat(history.after(Optional.empty()).getFirst())
                .hasToString(
                        "mapped node=a@h1 address=\"\" by=\"x y=\\\"z\\\"\\\\\n\" id=0000cafe-1");
    }

    @Test
    void parseId_malformedText_isEmpty() {
        assertThat(EventId.parse("0000cafe-1")).contains(new EventId(0xcafe, 1));
        assertThat(List.of("", "cafe-1", "0000cafe-", "0000cafe--1", "0000CAFE-1", "0000cafe-1 "))
                .allSatisfy(text -> assertThat(EventId.parse(text)).isEmpty());
    }

    private void next(Draft... drafts) {
        history = history.next(AT, List.of(drafts));
    }

    private List<String> after(String id) {
        return history.after(EventId.parse(id)).stream().map(Event::kind).toList();
    }
}

package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Request;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.events.EventId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionEventsTest {
    private final FakeMesh mesh = new FakeMesh();
    private final SessionClient client = new SessionClient(mesh);

    @BeforeEach
    void begin() {
        happens("a@h1", "b@h1");
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(client.hasAnswer()).isFalse();
        client.close();
        assertThat(mesh.watchers).isEmpty();
    }

    @Test
    void events_withoutFollow_returnsOnlyTheHistory() {
        client.send(7, Request.of(NameCalls.EVENTS, new NameCalls.Events(Optional.empty(), false)));
        assertThat(nodes(7)).containsExactly("a@h1", "b@h1");
        happens("c@h1");
    }

    @Test
    void events_followed_goOn_untilUnwatched() {
        client.send(7, Request.of(NameCalls.EVENTS, new NameCalls.Events(Optional.empty(), true)));
        assertThat(nodes(7)).containsExactly("a@h1", "b@h1");
        happens("c@h1");
        assertThat(nodes(7)).containsExactly("c@h1");
        client.send(8, Request.of(NameCalls.UNWATCH, 7L));
        client.answer(8);
        happens("d@h1");
        client.pass(10);
    }

    @Test
    void events_sinceAKnownOne_areThoseAfterIt() {
        client.send(
                7,
                Request.of(
                        NameCalls.EVENTS, new NameCalls.Events(EventId.parse("00000007-1"), true)));
        assertThat(nodes(7)).containsExactly("b@h1");
        client.send(
                8,
                Request.of(
                        NameCalls.EVENTS, new NameCalls.Events(EventId.parse("00000007-2"), true)));
        assertThat(nodes(8)).as("the first answer comes at once").isEmpty();
    }

    @Test
    void events_clientDoesNotRead_areNotQueuedBeyondTheHistory() {
        client.send(
                7,
                Request.of(
                        NameCalls.EVENTS,
                        new NameCalls.Events(Optional.of(mesh.events.last()), true)));
        nodes(7);
        client.reads(false);
        for (int i = 0; i < EventHistory.MAX_EVENTS + 500; i++) {
            happens("n%d@h1".formatted(i));
        }
        client.pass(10);
        client.reads(true);
        List<String> told = new ArrayList<>();
        while (client.hasAnswer()) {
            told.addAll(nodes(7));
        }
        assertThat(told).hasSize(EventHistory.MAX_EVENTS).endsWith("n4595@h1");
    }

    private void happens(String... nodes) {
        for (String node : nodes) {
            mesh.happens(Event.Draft.of(Event.Kind.LOST).with("node", node));
        }
    }

    private List<String> nodes(long request) {
        return client.answer(request, NameCalls.EVENTS).elements().stream()
                .map(SessionEventsTest::node)
                .toList();
    }

    private static String node(Event event) {
        return event.fields().stream()
                .filter(field -> field.key().equals("node"))
                .findFirst()
                .orElseThrow()
                .value();
    }
}

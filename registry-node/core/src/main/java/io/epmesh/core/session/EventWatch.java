package io.epmesh.core.session;

import io.epmesh.api.session.Part;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.events.EventId;
import java.util.Optional;
import java.util.function.Supplier;

/// Watches events: first all that are kept, or those after a known one, then each new one.
final class EventWatch implements Supplier<Optional<Part<Event>>> {
    /// Events per frame. An event takes hundreds of bytes, at most a few KiB, so this many fit.
    private static final int PER_PART = 100;

    private final Mesh mesh;

    /// The id of the last event in [#batch].
    private EventId known;

    /// The parts being sent. The first batch has at least one, even without events.
    private Supplier<Optional<Part<Event>>> batch;

    EventWatch(Mesh mesh, Optional<EventId> since) {
        EventHistory now = mesh.events();
        this.mesh = mesh;
        this.known = now.last();
        this.batch = parts(now, since, mesh);
    }

    @Override
    public Optional<Part<Event>> get() {
        Optional<Part<Event>> part = batch.get();
        EventHistory now = mesh.events();
        if (part.isPresent() || known.equals(now.last())) {
            return part;
        }
        batch = parts(now, Optional.of(known), mesh);
        known = now.last();
        return batch.get();
    }

    /// The retained events after `since`, in parts.
    static Supplier<Optional<Part<Event>>> parts(Mesh mesh, Optional<EventId> since) {
        return parts(mesh.events(), since, mesh);
    }

    private static Supplier<Optional<Part<Event>>> parts(
            EventHistory now, Optional<EventId> since, Mesh mesh) {
        return ListParts.of(now.read(since, mesh::events), PER_PART);
    }
}

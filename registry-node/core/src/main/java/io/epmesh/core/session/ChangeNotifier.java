package io.epmesh.core.session;

import io.epmesh.core.mesh.Mesh;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Notifies watching clients of changes. The first change is sent at once and further ones after a
/// pause, so that a burst goes out together. Owned by the event loop of these clients; the mesh
/// calls it from its own threads.
public final class ChangeNotifier {
    static final long PAUSE_NANOS = 2_000_000;

    /// How many sessions are notified before the loop serves its sockets again.
    private static final int BATCH_SIZE = 64;

    private final Mesh mesh;
    private final long pauseNanos;
    private final Set<Runnable> sessions = new LinkedHashSet<>();

    /// Set from the first change until its notification.
    private final AtomicBoolean pending = new AtomicBoolean();

    /// Null while nobody watches.
    private @Nullable Runnable unsubscribe;

    /// When the last notification began, by the loop's clock.
    private long notifiedAt;

    /// A notifier that waits at least `pauseNanos` between two notifications.
    public ChangeNotifier(Mesh mesh, long pauseNanos) {
        this.mesh = mesh;
        this.pauseNanos = pauseNanos;
    }

    /// Adds a listener.
    ///
    /// @param session called on the loop when something has changed
    /// @param loop the same in every call
    public void add(Runnable session, EventExecutor loop) {
        sessions.add(session);
        if (unsubscribe == null) {
            notifiedAt = loop.ticker().nanoTime() - pauseNanos;
            unsubscribe = mesh.onChange(() -> changed(loop));
        }
    }

    public void remove(Runnable session) {
        sessions.remove(session);
        if (sessions.isEmpty() && unsubscribe != null) {
            unsubscribe.run();
            unsubscribe = null;
        }
    }

    private void changed(EventExecutor loop) {
        if (!pending.getAndSet(true)) {
            try {
                loop.execute(() -> scheduleNotification(loop));
            } catch (RejectedExecutionException ended) {
                // The loop has shut down, so no session is left to notify.
            }
        }
    }

    private void scheduleNotification(EventExecutor loop) {
        long pause = notifiedAt + pauseNanos - loop.ticker().nanoTime();
        if (pause > 0) {
            Future<?> _ = loop.schedule(() -> notifySessions(loop), pause, TimeUnit.NANOSECONDS);
        } else {
            notifySessions(loop);
        }
    }

    private void notifySessions(EventExecutor loop) {
        pending.set(false); // first, so that changes from now on notify again
        notifiedAt = loop.ticker().nanoTime();
        notifySessions(List.copyOf(sessions).iterator(), loop);
    }

    private void notifySessions(Iterator<Runnable> rest, EventExecutor loop) {
        for (int i = 0; i < BATCH_SIZE && rest.hasNext(); i++) {
            rest.next().run();
        }
        if (rest.hasNext()) {
            SendScheduler.runAfterIo(() -> notifySessions(rest, loop), loop);
        }
    }
}

package io.epmesh.core.session;

import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The watches of one session, which send changes as fast as the socket takes them. A watch stores
/// only its client's position and reads the next message from the history, so nothing is queued.
/// Owned by the session's event loop.
final class Watches {
    static final int MAX = 256;

    private final ChangeNotifier notifier;
    private final SessionOutput output;
    private final Map<Long, Subscription> watches = new LinkedHashMap<>();

    /// Stored in a field because the notifier compares listeners by identity, and each use of a
    /// method reference creates a new object.
    private final Runnable sendAllChanges = this::sendAllChanges;

    private static final class Subscription {
        /// Supplies the next message, or empty while the client is up to date. There is always a
        /// first message.
        private final Supplier<Optional<Frame>> watch;

        private boolean sending;

        Subscription(Supplier<Optional<Frame>> watch) {
            this.watch = watch;
        }
    }

    Watches(ChangeNotifier notifier, SessionOutput output) {
        this.notifier = notifier;
        this.output = output;
    }

    /// Begins a new watch, or answers that there are too many.
    ///
    /// @throws IllegalArgumentException if there is one with that number
    void begin(long request, Supplier<Optional<Frame>> watch, EventExecutor loop) {
        if (watches.size() >= MAX) {
            String text = "too many watches in this session (limit: %d)".formatted(MAX);
            output.write(Failure.of(ErrorCode.LIMIT, text).encode(request));
            return;
        }
        if (watches.containsKey(request)) {
            throw new IllegalArgumentException(
                    "request: %d (expected: a number that no watch uses)".formatted(request));
        }
        watches.put(request, new Subscription(watch));
        notifier.add(sendAllChanges, loop);
        sendChanges(request);
    }

    void end(long request) {
        if (watches.remove(request) != null) {
            output.cancel(request);
            if (watches.isEmpty()) {
                close();
            }
        }
    }

    /// Ends all notifications.
    void close() {
        notifier.remove(sendAllChanges);
    }

    private void sendAllChanges() {
        List.copyOf(watches.keySet()).forEach(this::sendChanges);
    }

    /// Sends changes until the watch's client is up to date.
    private void sendChanges(long request) {
        Subscription subscription = watches.get(request);
        if (subscription != null && !subscription.sending) {
            subscription.sending = true;
            output.send(request, subscription.watch, () -> subscription.sending = false);
        }
    }
}

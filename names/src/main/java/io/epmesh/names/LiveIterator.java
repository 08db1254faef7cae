package io.epmesh.names;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Iterates over a sorted collection while it changes. Each element comes from the newest state,
/// after the last one read, so a slow reader keeps neither a copy nor an old state in memory. An
/// element that is there all the time is read once. One thread.
///
/// @param <K> the sort key
/// @param <T> the elements
public final class LiveIterator<K, T> implements Iterator<T> {
    private final Supplier<NavigableSet<K>> keys;
    private final Function<K, List<T>> elements;

    /// Null before the first key.
    private @Nullable K last;

    private Iterator<T> atLast = Collections.emptyIterator();

    /// @param keys the newest keys
    /// @param elements the newest elements of a key; none if it was removed
    public LiveIterator(Supplier<NavigableSet<K>> keys, Function<K, List<T>> elements) {
        this.keys = keys;
        this.elements = elements;
    }

    /// Starts after a key.
    public LiveIterator(Supplier<NavigableSet<K>> keys, K last, Function<K, List<T>> elements) {
        this(keys, elements);
        this.last = last;
    }

    @Override
    public boolean hasNext() {
        while (!atLast.hasNext()) {
            NavigableSet<K> now = keys.get();
            K next = last != null ? now.higher(last) : now.isEmpty() ? null : now.first();
            if (next == null) {
                return false;
            }
            last = next;
            atLast = elements.apply(next).iterator();
        }
        return true;
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return atLast.next();
    }
}

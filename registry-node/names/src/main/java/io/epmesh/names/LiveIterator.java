package io.epmesh.names;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Iterates over a sorted collection that may change during the iteration. Each step looks up the
/// next higher key in the current version, so a slow reader holds neither a copy nor an old version
/// in memory. An element that is present throughout is returned exactly once. Not thread-safe.
///
/// @param <K> the sort key
/// @param <T> the elements
public final class LiveIterator<K, T> implements Iterator<T> {
    private final Supplier<NavigableSet<K>> keys;
    private final Function<K, List<T>> elements;

    /// The key visited last; null before the first key.
    private @Nullable K last;

    private Iterator<T> atLast = Collections.emptyIterator();

    /// Creates an iterator that starts at the first key.
    ///
    /// @param keys supplies the current keys
    /// @param elements returns the current elements for a key; an empty list if the key was removed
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

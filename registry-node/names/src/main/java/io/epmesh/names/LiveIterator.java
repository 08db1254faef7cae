package io.epmesh.names;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Iterates over a sorted collection that may change during the iteration. Each step looks up the
/// next higher key in the current version, so a slow reader holds neither a copy nor an old version
/// in memory. An element that is present throughout is returned exactly once. Not thread-safe.
///
/// @param <K> the sort key
/// @param <T> the elements
public final class LiveIterator<K, T> implements Iterator<T> {
    private final Supplier<NavigableSet<K>> keys;
    private final Function<K, List<T>> elements;

    /// The key visited last; empty before the first key.
    private Optional<K> last = Optional.empty();

    private Iterator<T> atLast = Collections.emptyIterator();

    /// Creates an iterator over a set of keys.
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
        this.last = Optional.of(last);
    }

    /// {@return the lowest key above `last`, or the first key if `last` is empty}
    private static <K> Optional<K> after(Optional<K> last, NavigableSet<K> keys) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        return last.isPresent() ? last.map(keys::higher) : Optional.of(keys.first());
    }

    @Override
    public boolean hasNext() {
        while (!atLast.hasNext()) {
            Optional<K> next = after(last, keys.get());
            if (next.isEmpty()) {
                return false;
            }
            last = next;
            atLast = elements.apply(next.get()).iterator();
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

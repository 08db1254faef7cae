package io.epmesh.core.session;

import io.epmesh.api.session.Part;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Splits a list into parts, each built on demand. A part holds and scans a bounded number of
/// elements, so that the event loop can serve other clients in between.
///
/// @param <T> elements of the list
/// @param <P> the parts
public final class ListParts<T, P> implements Supplier<Optional<P>> {
    private static final int MAX_SCANNED = 2_000;

    private final Iterator<T> all;
    private final Predicate<T> filter;
    private final int max;
    private final BiFunction<Boolean, List<T>, P> part;
    private boolean ended;

    /// Prepares the parts of those elements that pass `filter`.
    ///
    /// @param max elements per part
    /// @param part builds a part from whether more follow, and its elements
    public ListParts(
            Iterator<T> all, Predicate<T> filter, int max, BiFunction<Boolean, List<T>, P> part) {
        this.all = all;
        this.filter = filter;
        this.max = max;
        this.part = part;
    }

    /// Splits a list into parts of at most `max` elements.
    public static <T> ListParts<T, Part<T>> of(Iterator<T> all, int max) {
        return new ListParts<>(all, _ -> true, max, Part::new);
    }

    /// {@return whether [#get] has another part}
    public boolean hasMore() {
        return !ended;
    }

    /// {@return the next part, or empty after the last} Even an empty list has one part.
    @Override
    public Optional<P> get() {
        if (ended) {
            return Optional.empty();
        }
        List<T> elements = new ArrayList<>();
        for (int scanned = 0;
                scanned < MAX_SCANNED && elements.size() < max && all.hasNext();
                scanned++) {
            T element = all.next();
            if (filter.test(element)) {
                elements.add(element);
            }
        }
        ended = !all.hasNext();
        return Optional.of(part.apply(!ended, elements));
    }
}

package io.epmesh.core.mesh;

import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// The entries of the wanted names, and an empty element for each other name. Not thread-safe.
final class SelectedEntries implements Iterator<Optional<NodeEntry>> {

    private final Iterator<FullName> names;
    private final Predicate<FullName> wanted;
    private final Function<FullName, List<NodeEntry>> entries;
    private Iterator<NodeEntry> ofName = Collections.emptyIterator();

    SelectedEntries(
            Iterator<FullName> names,
            Predicate<FullName> wanted,
            Function<FullName, List<NodeEntry>> entries) {
        this.names = names;
        this.wanted = wanted;
        this.entries = entries;
    }

    @Override
    public boolean hasNext() {
        return ofName.hasNext() || names.hasNext();
    }

    @Override
    public Optional<NodeEntry> next() {
        if (!ofName.hasNext()) {
            FullName name = names.next();
            if (wanted.test(name)) {
                ofName = entries.apply(name).iterator();
            }
        }
        return ofName.hasNext() ? Optional.of(ofName.next()) : Optional.empty();
    }
}

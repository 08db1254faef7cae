package io.epmesh.names.table;

import io.epmesh.names.FullName;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Supplier;

/// Iterates over the names of a table that may be replaced during the iteration. It reads a few
/// names at a time from the current table, so a slow reader holds no old table in memory. A name
/// that is present throughout is returned exactly once. A returned name may have no entry. Not
/// thread-safe.
public final class NameIterator implements Iterator<FullName> {

    private static final int NAMES_PER_READ = 256;

    private final Supplier<NameTable> table;
    private Optional<FullName> last = Optional.empty();
    private Iterator<FullName> read = Collections.emptyIterator();

    /// @param table supplies the current table
    public NameIterator(Supplier<NameTable> table) {
        this.table = table;
    }

    @Override
    public boolean hasNext() {
        if (!read.hasNext()) {
            read = table.get().namesAfter(last, NAMES_PER_READ).iterator();
        }
        return read.hasNext();
    }

    @Override
    public FullName next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        last = Optional.of(read.next());
        return last.get();
    }
}

package io.epmesh.gossip;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;

/// Identifies one write. Each value of a mapping has the dot of its put.
///
/// @param counter the writer's own count of its writes, contiguous from 1
public record Dot(WriterId writer, long counter) implements Comparable<Dot>, FieldWriter.Fields {
    public Dot {
        if (counter < 1) {
            throw new IllegalArgumentException("counter: %d (expected: >= 1)".formatted(counter));
        }
    }

    @Override
    public int compareTo(Dot other) {
        int byWriter = writer.compareTo(other.writer);
        return byWriter != 0 ? byWriter : Long.compare(counter, other.counter);
    }

    public static Dot read(FieldReader in) {
        return new Dot(WriterId.read(in), in.i64("counter", 1));
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.put(writer).i64(counter);
    }
}

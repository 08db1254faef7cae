package io.epmesh.gossip;

import io.epmesh.base.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The value of one key. It has several candidates after concurrent puts or a
/// [MappingChange#replace], until the next put.
///
/// @param candidates at least one; the first is the winner on every peer that knows them all
public record Mapping(Key key, List<Candidate> candidates) {
    /// Orders candidates by wall-clock time, latest first, then by the higher dot. The clock only
    /// decides between concurrent puts.
    private static final Comparator<Candidate> WINNER_FIRST =
            Comparator.comparingLong(Candidate::wallMillis)
                    .thenComparing(Candidate::dot)
                    .reversed();

    public Mapping {
        if (candidates.isEmpty()) {
            throw new IllegalArgumentException("candidates: none (expected: >= 1)");
        }
        candidates =
                List.copyOf(
                        candidates.size() == 1
                                ? candidates
                                : candidates.stream().sorted(WINNER_FIRST).toList());
    }

    /// A put that was not superseded.
    ///
    /// @param wallMillis ms since 1970 on the writer's clock
    public record Candidate(Dot dot, long wallMillis, Bytes value) {}

    public Candidate winner() {
        return candidates.getFirst();
    }

    public Mapping with(Candidate candidate) {
        List<Candidate> more = new ArrayList<>(candidates);
        more.add(candidate);
        return new Mapping(key, more);
    }

    /// All candidates except that of `dot`; may be empty.
    public List<Candidate> without(Dot dot) {
        return candidates.stream().filter(candidate -> !candidate.dot().equals(dot)).toList();
    }
}

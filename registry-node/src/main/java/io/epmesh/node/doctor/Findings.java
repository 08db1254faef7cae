package io.epmesh.node.doctor;

import java.util.ArrayList;
import java.util.List;

/// Collects the findings of one run, in order. Not thread-safe.
final class Findings {
    private final List<Finding> found = new ArrayList<>();

    void ok(String step, String text) {
        found.add(new Finding(step, true, text, ""));
    }

    void wrong(String step, String text, String advice) {
        found.add(new Finding(step, false, text, advice));
    }

    /// Records something that works, but could be better.
    void note(String step, String text, String advice) {
        found.add(new Finding(step, true, text, advice));
    }

    List<Finding> all() {
        return List.copyOf(found);
    }
}

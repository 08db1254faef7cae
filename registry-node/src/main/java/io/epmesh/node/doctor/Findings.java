package io.epmesh.node.doctor;

import java.util.ArrayList;
import java.util.List;

/// The findings of one examination so far, in order. For one thread.
final class Findings {
    private final List<Finding> found = new ArrayList<>();

    /// @param step what was checked
    /// @param text what is right
    void ok(String step, String text) {
        found.add(Finding.ok(step, text));
    }

    /// @param step what was checked
    /// @param text what is wrong
    /// @param advice what to do
    void wrong(String step, String text, String advice) {
        found.add(Finding.wrong(step, text, advice));
    }

    /// @param step what was checked
    /// @param text what works, but could be better
    /// @param advice what would be better
    void note(String step, String text, String advice) {
        found.add(Finding.note(step, text, advice));
    }

    List<Finding> all() {
        return List.copyOf(found);
    }
}

package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A history written by hand; times in milliseconds.
public final class Script {
    private final List<Operation> history = new ArrayList<>();

    private Script() {}

    /// Starts a script with hosts `h1`, `h2`, …
    ///
    /// @param count of hosts
    /// @return a script with nothing else
    public static Script hosts(int count) {
        Script script = new Script();
        for (int number = 1; number <= count; number++) {
            script.saw("h" + number, "host", 0, 0);
        }
        return script;
    }

    /// Adds an observation, or an action of the nemesis, with the outcome `INFO`.
    ///
    /// @param fields alternating names and values
    /// @return this script
    public Script saw(String process, String function, long from, long to, String... fields) {
        return did(process, function, Outcome.INFO, from, to, fields);
    }

    /// Adds a client's request with its outcome.
    ///
    /// @param fields alternating names and values
    /// @return this script
    public Script did(
            String process,
            String function,
            Outcome outcome,
            long from,
            long to,
            String... fields) {
        Map<String, String> value = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            value.put(fields[i], fields[i + 1]);
        }
        history.add(new Operation(process, function, outcome, from * 1_000, to * 1_000, value));
        return this;
    }

    Result judgedBy(Checker checker) {
        return checker.check(history);
    }

    /// The whole history.
    ///
    /// @return operations, in the order in which they were added
    public List<Operation> history() {
        return history;
    }
}

package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that the mesh lists exactly the living nodes when all is healed, each with its port and
/// as up. A `dump` has lines `node port state` in its field `names`; a `live` (`node`, `port`) is
/// the life of a node, from before its registration to its end.
public record NamesChecker() implements Checker {
    @Override
    public Result check(List<Operation> history) {
        List<Operation> lives =
                history.stream().filter(op -> op.function().equals("live")).toList();
        List<String> violations = new ArrayList<>();
        long dumps = 0;
        int max = 0;
        for (Operation dump : history) {
            if (!dump.function().equals("dump")) {
                continue;
            }
            dumps++;
            Set<String> named = new TreeSet<>(dump.field("names").lines().toList());
            Set<String> expected = new TreeSet<>();
            lives.stream()
                    .filter(life -> life.start() <= dump.start() && dump.end() <= life.end())
                    .forEach(life ->
                            expected.add(life.field("node") + " " + life.field("port") + " up"));
            max = Math.max(max, expected.size());
            String where = " on " + dump.process() + " in cycle " + dump.field("cycle");
            expected.stream()
                    .filter(node -> !named.contains(node))
                    .forEach(node -> violations.add("alive but not listed: " + node + where));
            named.stream()
                    .filter(node -> !expected.contains(node))
                    .forEach(node -> violations.add("listed but not alive: " + node + where));
        }
        return Result.of(
                "names",
                dumps,
                new TreeMap<>(Map.of("dumps", "" + dumps, "names in the largest dump", "" + max)),
                violations);
    }
}

package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// How long changes and faults took to become known in a run. Nothing judges these times, because
/// the run shares its machine.
public final class Delays {
    private Delays() {}

    /// The quantiles of each delay, by its description.
    ///
    /// @param history in any order
    public static Map<String, String> of(List<Operation> history) {
        Spread spread = new Spread(history);
        List<Operation> disturbances = SpreadChecker.disturbances(history);
        Times seen = new Times();
        Times gone = new Times();
        for (Spread.Element element : spread.elements()) {
            if (element.kind().equals("registration")) {
                for (String watcher : spread.watchers()) {
                    spread.firstSeen(element, watcher)
                            .ifPresent(at -> add(seen, disturbances, element.acknowledged(), at));
                    spread.firstGone(element, watcher)
                            .ifPresent(at -> add(gone, disturbances, element.until(), at));
                }
            }
        }
        Map<String, Times> detections = AlarmChecker.detections(history);
        Times healed = new Times();
        history.stream()
                .filter(op -> op.function().equals("converge") && op.outcome() == Outcome.OK)
                .filter(op -> !ConvergenceChecker.hasStarted(history, op))
                .forEach(op -> healed.add(op.micros()));
        Map<String, String> delays = new LinkedHashMap<>();
        delays.put("registration visible to a watcher after (no faults)", seen.toString());
        delays.put("ended node gone for a watcher after (no faults)", gone.toString());
        detections.forEach(
                (cause, times) -> delays.put(cause + " detected after", times.toString()));
        delays.put("converged after, without restarts", healed.toString());
        return delays;
    }

    private static void add(Times times, List<Operation> disturbances, long from, long to) {
        if (SpreadChecker.isCalm(disturbances, from, to)) {
            times.add(to - from);
        }
    }
}

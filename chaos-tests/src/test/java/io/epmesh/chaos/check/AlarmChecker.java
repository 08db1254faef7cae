package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks for false alarms: no peer may declare another dead (`orphaned`) while both have been up
/// and connected, directly or through others, for longer than `grace`.
///
/// Alarms between peers that were connected only by lossy links are counted, but are not
/// violations. If the peers have not converged since the fault, a false alarm counts only as a
/// missed time limit.
///
/// @param grace how long after its end a fault still justifies an alarm
public record AlarmChecker(Duration grace) implements Checker {
    private static final Map<String, String> CAUSES =
            Map.of("down", "crash", "paused", "pause", "cut", "partition");

    @Override
    public Result check(List<Operation> history) {
        Reachability clean = new Reachability(history, Reachability.Links.CLEAN);
        Reachability all = new Reachability(history, Reachability.Links.ALL);
        List<String> falseAlarms = new ArrayList<>();
        List<String> late = new ArrayList<>();
        Heals heals = Heals.of(history);
        int strained = 0;
        int justified = 0;
        for (Operation alarm : Operation.select(history, "orphaned")) {
            String observer = alarm.process();
            String peer = alarm.field("peer");
            OptionalLong since = clean.connectedSince(observer, peer, alarm.start());
            if (isFalse(since, alarm)) {
                boolean wasEqual = heals.anyWithin(since.getAsLong(), alarm.start());
                (wasEqual ? falseAlarms : late)
                        .add("%s considered %s gone: %s".formatted(observer, peer, alarm.toJson()));
            } else if (isFalse(all.connectedSince(observer, peer, alarm.start()), alarm)) {
                strained++;
            } else {
                justified++;
            }
        }
        long faults = Operation.select(history, "fault").size();
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("false alarms", (falseAlarms.size() + late.size()) + "/" + faults + " faults");
        figures.put("correct alarms", "" + justified);
        figures.put("alarms over lossy links", "" + strained);
        detections(history)
                .forEach(
                        (cause, times) -> figures.put(cause + " detected after", times.toString()));
        return Result.of("alarms", faults, figures, falseAlarms, late);
    }

    private boolean isFalse(OptionalLong since, Operation alarm) {
        return since.isPresent() && alarm.start() - since.getAsLong() > grace.toNanos() / 1_000;
    }

    /// The times to detect a killed, frozen or partitioned peer, by cause. Only observers that ran
    /// from the fault to the alarm count, because the others could not have noticed it in time.
    static Map<String, Times> detections(List<Operation> history) {
        Reachability clean = new Reachability(history, Reachability.Links.CLEAN);
        List<Operation> faults =
                history.stream().filter(op -> CAUSES.containsKey(op.function())).toList();
        Map<String, Times> detections = new TreeMap<>();
        for (Operation alarm : Operation.select(history, "orphaned")) {
            String peer = alarm.field("peer");
            OptionalLong broken = clean.brokenAt(alarm.process(), peer, alarm.start());
            OptionalLong runs = clean.runningSince(alarm.process(), alarm.start());
            if (broken.isPresent() && runs.isPresent() && runs.getAsLong() <= broken.getAsLong()) {
                long at = broken.getAsLong();
                for (String cause : causes(faults, peer, at)) {
                    detections.computeIfAbsent(cause, _ -> new Times()).add(alarm.start() - at);
                }
            }
        }
        return detections;
    }

    /// The faults that began exactly at `at`: a crash or pause of `peer`, or any partition.
    private static Set<String> causes(List<Operation> faults, String peer, long at) {
        return faults.stream()
                .filter(op -> op.start() == at)
                .filter(op -> op.function().equals("cut") || op.field("host").equals(peer))
                .map(op -> CAUSES.getOrDefault(op.function(), op.function()))
                .collect(Collectors.toSet());
    }
}

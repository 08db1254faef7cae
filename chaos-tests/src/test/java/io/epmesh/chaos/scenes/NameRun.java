package io.epmesh.chaos.scenes;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.scenes.NameScene.Query;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Plays a [NameScene]. After each event, a caller of each [CallerMode] on each host with a peer
/// calls each service once.
final class NameRun {
    private final NameStage stage;
    private final List<CallingNode> callers = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /// @param since the event after which the node started
    private record CallingNode(CallerMode mode, int host, Event since, ErlangNode node) {}

    private NameRun(NameStage stage) {
        this.stage = stage;
    }

    /// Describes the calls that do not meet their [Expectation].
    static List<String> failures(NameScene scene, Release release) throws Exception {
        try (NameStage stage = new NameStage(scene, release)) {
            NameRun run = new NameRun(stage);
            for (Moment moment : scene.moments()) {
                run.play(moment);
            }
            return run.failures;
        }
    }

    private void play(Moment moment) throws Exception {
        stage.enter(moment);
        callers.removeIf(it -> !moment.isUp(it.host()));
        for (int host : moment.peers()) {
            for (CallerMode mode : newCallers(moment, host)) {
                ErlangNode node = stage.launchCaller(mode, host);
                callers.add(new CallingNode(mode, host, moment.event(), node));
            }
        }
        stage.awaitNodes();
        moment.peers().forEach(host -> awaitCallers(moment, host));
        for (CallingNode caller : callers) {
            callServices(moment, caller);
        }
    }

    /// When the answers end, a host gets one more caller, which has never seen them.
    private List<CallerMode> newCallers(Moment moment, int host) {
        if (callers.stream().noneMatch(it -> it.host() == host)) {
            return List.of(CallerMode.values());
        }
        return moment.event().endsAnswers() ? List.of(CallerMode.CLIENT) : List.of();
    }

    /// An ordinary node would wait for a silent name server when it resolves the marker.
    private void awaitCallers(Moment moment, int host) {
        Marker marker =
                Marker.add(stage.host(host), "mark-%d-%d".formatted(moment.events().size(), host));
        callers.stream()
                .filter(it -> it.host() == host && !(it.mode().isOrdinary() && moment.isSilent()))
                .forEach(it -> marker.await(it.mode(), it.node()));
    }

    /// The calls that meet a silent name server come last, because their queries keep the node's
    /// resolver busy. An ordinary node skips them, since they would only time out.
    private void callServices(Moment moment, CallingNode caller) throws Exception {
        List<Service> services = new ArrayList<>(moment.scene().services());
        services.sort(Comparator.comparing(it -> waitsForDns(moment, caller, it)));
        for (Service service : services) {
            if (!(caller.mode().isOrdinary() && waitsForDns(moment, caller, service))) {
                call(moment, caller, service);
            }
        }
    }

    private void call(Moment moment, CallingNode caller, Service service) throws Exception {
        Outcome outcome =
                Caller.call(caller.node(), service.name(), waitsForDns(moment, caller, service));
        Expectation expectation = Expectation.of(moment, caller.mode(), caller.host(), service);
        if (!expectation.isMetBy(outcome)) {
            failures.add(
                    "after %s, from h%d to %s: a %snode with %s %s, but %s"
                            .formatted(
                                    moment.event(),
                                    caller.host(),
                                    service.name(),
                                    caller.since() == moment.event() ? "new " : "",
                                    caller.mode(),
                                    outcome,
                                    expectation));
        }
    }

    private static boolean waitsForDns(Moment moment, CallingNode caller, Service service) {
        return moment.waitsForDns(new Query(caller.host(), service.hostPart()));
    }
}

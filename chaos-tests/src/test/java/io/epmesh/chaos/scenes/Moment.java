package io.epmesh.chaos.scenes;

import io.epmesh.chaos.scenes.NameScene.Query;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The state of a [NameScene] during one round of calls.
///
/// @param events all that have happened so far
record Moment(NameScene scene, List<Event> events) {
    Event event() {
        return events.getLast();
    }

    boolean isUp(int host) {
        return host != NameScene.REBOOTING_HOST
                || !(event() == Event.SHUTDOWN || event() == Event.LONG_OUTAGE);
    }

    /// The hosts on which a peer runs. Calls are made from these.
    List<Integer> peers() {
        return NameScene.HOSTS.stream().filter(it -> scene.hasPeer(it) && isUp(it)).toList();
    }

    /// The hosts on which a node of the service runs.
    List<Integer> hosts(Service service) {
        return service.hosts().stream().filter(this::isUp).toList();
    }

    boolean hasRoute(int from, Place to) {
        return from == to.host() || to.network() != Network.VPN || !events.contains(Event.VPN_ENDS);
    }

    /// The answers that the name servers give, or gave last.
    Map<Query, Place> zones() {
        if (hasAlwaysBeenSilent()) {
            return Map.of();
        }
        return events.contains(Event.NAMES_MOVE) ? scene.movedZones() : scene.firstZones();
    }

    /// The latest answer for a name that was an address of this host.
    Optional<Place> lastAnswer(Query query, int host) {
        return Stream.of(zones(), scene.firstZones())
                .filter(_ -> !hasAlwaysBeenSilent())
                .flatMap(zone -> Stream.ofNullable(zone.get(query)))
                .filter(it -> it.host() == host)
                .findFirst();
    }

    /// Where the system's resolver leads. Empty if it has no address, or never answers.
    Optional<Place> resolved(Query query) {
        boolean answers = events.stream().noneMatch(Event::endsAnswers);
        return Optional.ofNullable(scene.files().get(query))
                .or(() -> Optional.ofNullable(zones().get(query)).filter(_ -> answers));
    }

    boolean hasAlwaysBeenSilent() {
        return events.contains(Event.SILENT_START);
    }

    boolean isSilent() {
        return hasAlwaysBeenSilent() || events.contains(Event.SILENCE);
    }

    /// Whether the system's resolver hangs on a name.
    boolean waitsForDns(Query query) {
        return isSilent() && !scene.files().containsKey(query);
    }
}

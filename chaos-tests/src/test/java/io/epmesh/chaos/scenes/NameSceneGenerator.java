package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.scenes.NameScene.HOSTS;

import io.epmesh.chaos.scenes.NameScene.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Draws a [NameScene] from a seed. Each scene has a service for the name of each host, and for
/// three aliases, which are no host's own name.
///
/// The client dials without DNS if a name's only node is on the host that has this name. So a
/// host's own name leads to another host only if the mesh lists a node on each of them.
final class NameSceneGenerator {
    private static final List<String> ALIASES = List.of("broker", "db", "web");

    private final SplittableRandom random;
    private final boolean hasVpn;
    private final boolean hasThirdPeer;
    private final List<Event> events;
    private final List<Service> services = new ArrayList<>();
    private final Map<Query, Place> files = new HashMap<>();
    private final Map<Query, Place> firstZones = new HashMap<>();
    private final Map<Query, Place> movedZones = new HashMap<>();

    private NameSceneGenerator(long seed) {
        random = new SplittableRandom(seed);
        hasVpn = !oneIn(3);
        hasThirdPeer = oneIn(4);
        events = drawEvents();
    }

    static NameScene draw(long seed) {
        return new NameSceneGenerator(seed).scene();
    }

    private NameScene scene() {
        HOSTS.forEach(this::addHostName);
        ALIASES.forEach(this::addAlias);
        return new NameScene(hasVpn, hasThirdPeer, services, files, firstZones, movedZones, events);
    }

    /// Nothing follows a silence, because its queries keep a node's resolver busy for minutes.
    private List<Event> drawEvents() {
        if (oneIn(8)) {
            return List.of(Event.SILENT_START);
        }
        List<Event> drawn = new ArrayList<>(List.of(Event.START));
        if (!oneIn(3)) {
            drawn.add(Event.NAMES_MOVE);
        }
        int beforeLoss = drawn.size();
        if (!oneIn(4)) {
            Event end = hasVpn && !oneIn(3) ? Event.VPN_ENDS : Event.NAME_SERVERS_END;
            drawn.add(pick(List.of(Event.NAMES_VANISH, Event.SILENCE, end, end)));
        }
        if (oneIn(3)) {
            drawn.addAll(
                    drawn.contains(Event.SILENCE) || oneIn(2) ? beforeLoss : drawn.size(),
                    List.of(Event.SHUTDOWN, Event.LONG_OUTAGE, Event.BOOT));
        }
        return List.copyOf(drawn);
    }

    /// The name leads to its host, unless it moves to a standby. It does that only if the name
    /// servers keep answering, because nothing says who has the name once that answer is gone.
    private void addHostName(int host) {
        String name = "h" + host;
        int other = pick(HOSTS.stream().filter(it -> it != host).toList());
        List<Integer> running =
                pick(
                        List.of(
                                List.of(host),
                                List.of(host),
                                List.of(host, other),
                                List.of(other, host),
                                List.of(other, host),
                                List.of(other)));
        services.add(new Service(name, running));
        boolean failsOver =
                running.contains(other)
                        && (other != 3 || hasThirdPeer)
                        && events.stream().noneMatch(Event::endsAnswers)
                        && oneIn(2);
        for (int from : HOSTS) {
            Query query = new Query(from, name);
            if (from == host) {
                files.put(query, new Place(host, oneIn(2) ? Network.SECOND_LOOPBACK : Network.LAN));
            } else if (!oneIn(6)) {
                addAddress(query, host, failsOver ? other : host);
            }
        }
    }

    /// The alias leads to loopback on each host, to the same host for all, or anywhere for each.
    private void addAlias(String name) {
        List<Integer> shuffled = new ArrayList<>(HOSTS);
        Collections.shuffle(shuffled, random);
        services.add(new Service(name, List.copyOf(shuffled.subList(0, oneIn(3) ? 1 : 2))));
        boolean isLocal = oneIn(4);
        boolean differs = oneIn(2);
        int first = pick(HOSTS);
        int later = pick(HOSTS);
        for (int from : HOSTS) {
            Query query = new Query(from, name);
            if (isLocal || (differs && oneIn(4))) {
                files.put(query, new Place(from, Network.LOOPBACK));
            } else if (!differs) {
                addAddress(query, first, later);
            } else if (!oneIn(4)) {
                addAddress(query, pick(HOSTS), pick(HOSTS));
            }
        }
    }

    /// @param later the host to which the name moves, unless it gets into the hosts file
    private void addAddress(Query query, int first, int later) {
        if (oneIn(4)) {
            files.put(query, place(query.from(), first));
        } else {
            firstZones.put(query, place(query.from(), first));
            movedZones.put(query, place(query.from(), later));
        }
    }

    private Place place(int from, int host) {
        boolean isInVpn = hasVpn && from != 3 && host != 3 && !oneIn(3);
        return new Place(host, isInVpn ? Network.VPN : Network.LAN);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

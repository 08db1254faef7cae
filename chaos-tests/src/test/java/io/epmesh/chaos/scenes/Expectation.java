package io.epmesh.chaos.scenes;

import io.epmesh.chaos.scenes.NameScene.Query;
import java.util.List;
import java.util.Optional;

/// What a call in a [NameScene] may do.
///
/// Plain Erlang reaches the node at the address to which the caller resolves the name, and so must
/// every caller. The same scene checks this model of plain Erlang, because a node with no setting
/// must follow it exactly. The other callers may use the mesh's entry only if there is no such
/// node, and the name does not resolve to loopback.
///
/// @param places where the call may arrive
/// @param mayFail whether it may get `pang`
/// @param reason for the failure message
record Expectation(List<Place> places, boolean mayFail, String reason) {

    static Expectation of(Moment moment, CallerMode mode, int from, Service service) {
        Optional<Place> resolved = moment.resolved(new Query(from, service.hostPart()));
        if (resolved.isPresent() && moment.hosts(service).contains(resolved.get().host())) {
            Place place = resolved.get();
            return moment.hasRoute(from, place)
                    ? new Expectation(equivalent(from, place), false, "plain Erlang does so")
                    : failure("the name resolves into the VPN, which has ended");
        }
        if (mode == CallerMode.NO_SETTING) {
            return failure("plain Erlang finds no node");
        }
        if (resolved.filter(it -> it.network().isLoopback()).isPresent()) {
            return failure("the name resolves to loopback, where no such node runs");
        }
        return byTheMesh(moment, mode, from, service);
    }

    /// A host with a peer owns its name, also while it is down. Other names may lead to any copy.
    private static Expectation byTheMesh(
            Moment moment, CallerMode mode, int from, Service service) {
        Optional<Integer> owner = moment.scene().owner(service);
        Query query = new Query(from, service.hostPart());
        List<Integer> hosts =
                moment.hosts(service).stream()
                        .filter(host -> owner.orElse(host).equals(host))
                        .toList();
        List<Integer> listed = hosts.stream().filter(moment.scene()::hasPeer).toList();
        boolean mayFail =
                mode.isOrdinary()
                        || listed.isEmpty()
                        || listed.stream().anyMatch(host -> routes(moment, query, host).isEmpty());
        return new Expectation(
                hosts.stream().flatMap(host -> routes(moment, query, host).stream()).toList(),
                mayFail,
                "%s, and the last answer for it was %s"
                        .formatted(
                                owner.map(it -> "h" + it).orElse("no peer") + " owns the name",
                                Optional.ofNullable(moment.zones().get(query))
                                        .or(() -> moment.resolved(query))
                                        .map(Place::address)
                                        .orElse("no address")));
    }

    /// The networks in which a host may be reached without an answer that leads there. A name keeps
    /// the network in which it last led to that host. If there has never been an answer, the caller
    /// must not guess between two networks.
    private static List<Place> routes(Moment moment, Query query, int host) {
        int from = query.from();
        if (host == from) {
            return anyNetwork(host);
        }
        if (moment.hasAlwaysBeenSilent()
                && moment.waitsForDns(query)
                && moment.scene().sharesVpn(from, host)) {
            return List.of();
        }
        List<Place> places =
                moment.lastAnswer(query, host)
                        .map(List::of)
                        .orElse(
                                List.of(
                                        new Place(host, Network.LAN),
                                        new Place(host, Network.VPN)));
        return places.stream().filter(it -> moment.hasRoute(from, it)).toList();
    }

    private static List<Place> equivalent(int from, Place place) {
        return Oracles.equivalent(place.network(), from == place.host()).stream()
                .sorted()
                .map(network -> new Place(place.host(), network))
                .toList();
    }

    private static List<Place> anyNetwork(int host) {
        return equivalent(host, new Place(host, Network.LAN));
    }

    private static Expectation failure(String reason) {
        return new Expectation(List.of(), true, reason);
    }

    boolean isMetBy(Outcome outcome) {
        return outcome.isConnected() ? places.stream().anyMatch(outcome::isAt) : mayFail;
    }

    @Override
    public String toString() {
        if (places.isEmpty()) {
            return "it must fail: " + reason;
        }
        return "it %s reach %s: %s".formatted(mayFail ? "may only" : "must", places, reason);
    }
}

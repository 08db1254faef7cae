package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.scenes.Network.LAN;
import static io.epmesh.chaos.scenes.Network.LOOPBACK;
import static io.epmesh.chaos.scenes.Network.SECOND_LOOPBACK;
import static io.epmesh.chaos.scenes.Network.VPN;

import io.epmesh.chaos.scenes.Target.Binding;
import io.epmesh.chaos.scenes.Target.Everywhere;
import io.epmesh.chaos.scenes.Target.Listing;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.MappedByName;
import io.epmesh.chaos.scenes.Target.Only;
import io.epmesh.chaos.scenes.Target.Registered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Generates a random [Scene] from a seed. It favours nodes that plain Erlang can reach, because
/// those are the nodes that epmesh is required to reach too.
final class SceneGenerator {
    private static final int TARGETS = 10;
    private static final int FIRST_PORT = 9100;

    private final SplittableRandom random;
    private final List<Network> networks;
    private final boolean hasLongNames;

    /// Whether both peers have the same primary host name, as two clones of one machine do.
    private final boolean haveSameHostName;

    private final boolean hasRelay;
    private final boolean hasSharedPort;

    /// The scene's change, unless it is a plain stop or restart of a peer, which is drawn later.
    private final Optional<Change> otherChange;

    /// Draws the variations that are applied to a finished scene.
    private final SplittableRandom variations;

    private SceneGenerator(long seed) {
        variations = new SplittableRandom(seed).split();
        // These choices use a separate generator, so that they do not shift the random sequence
        // from which a seed's names and nodes are drawn.
        SplittableRandom dimensions = new SplittableRandom(~seed);
        otherChange = otherChange(dimensions);
        hasSharedPort = dimensions.nextInt(5) == 0;
        hasRelay =
                !hasSharedPort
                        && otherChange.filter(SceneGenerator::affectsOnlyTargets).isPresent()
                        && dimensions.nextBoolean();
        random = new SplittableRandom(seed);
        networks = oneIn(5) || hasRelay ? List.of(LAN) : List.of(LAN, VPN);
        hasLongNames = random.nextBoolean();
        haveSameHostName = oneIn(5);
    }

    static Scene draw(long seed) {
        return new SceneGenerator(seed).scene();
    }

    private static Optional<Change> otherChange(SplittableRandom dimensions) {
        int host = 1 + dimensions.nextInt(2);
        return switch (dimensions.nextInt(8)) {
            case 0 -> Optional.of(new Change.StopAndMissRestarts(host));
            case 1 -> Optional.of(new Change.RestartTargets(host));
            case 2 -> Optional.of(new Change.EndTargets(host));
            case 3 -> Optional.of(new Change.LoseAddresses(host));
            case 4 -> Optional.of(new Change.SilenceDns(host));
            default -> Optional.empty();
        };
    }

    private static boolean affectsOnlyTargets(Change change) {
        return change instanceof Change.EndTargets || change instanceof Change.RestartTargets;
    }

    private Scene scene() {
        List<Site> sites = Scene.HOSTS.stream().map(this::site).toList();
        List<Target> targets = new ArrayList<>(List.of(control()));
        while (targets.size() < (hasSharedPort ? 1 + Scene.HOSTS.size() : TARGETS)) {
            targets.add(target(targets.size(), sites));
        }
        Change change = otherChange.orElseGet(() -> change(any(sites)));
        return varied(new ArrayList<>(sites), targets, change);
    }

    private Scene varied(List<Site> sites, List<Target> targets, Change drawn) {
        Change change = drawn;
        // A peer without gossip-address moves when it loses its address, and the calls would race
        // with that.
        boolean hasGossipAddress =
                variations.nextInt(3) == 0 || change instanceof Change.LoseAddresses;
        int variation = hasRelay ? -1 : variations.nextInt(8);
        if (variation % 2 == 0
                && otherChange.isEmpty()
                && networks.contains(VPN)
                && variations.nextBoolean()) {
            change = new Change.RemoveVpn(1);
            hasGossipAddress = false;
            sites.replaceAll(it -> it.with(Advertise.UNSET));
        } else if (variation == 1) {
            int index = variations.nextInt(sites.size());
            sites.set(index, sites.get(index).with(Advertise.IPV6));
        }
        // A host that is cut off looks dead, and then another host may take its names.
        boolean hasCopy =
                variations.nextBoolean()
                        && !hasSharedPort
                        && !(change instanceof Change.LoseAddresses);
        return new Scene(
                networks.contains(VPN),
                hasLongNames,
                hasRelay,
                hasSharedPort,
                hasGossipAddress,
                List.copyOf(sites),
                targets,
                targets.stream().filter(it -> hasCopy && ownsItsName(it, sites)).findFirst(),
                change);
    }

    /// Whether the mesh knows on which host a target belongs.
    private static boolean ownsItsName(Target target, List<Site> sites) {
        boolean isKnown =
                target.isMapped()
                        ? target.listing() instanceof MappedByAddress
                        : sites.get(target.host() - 1).peerHasName(target);
        return isKnown && !target.isNamedByLoopback() && target.binding() instanceof Everywhere;
    }

    private Site site(int host) {
        Map<String, String> resolver = new TreeMap<>(Map.of("localhost", LOOPBACK.address(host)));
        for (int named : Scene.HOSTS) {
            for (String name : names(named)) {
                if (!oneIn(6)) {
                    boolean isLoopback = named == host && oneIn(2);
                    Network network =
                            any(isLoopback ? List.of(LOOPBACK, SECOND_LOOPBACK) : networks);
                    resolver.put(name, network.address(named));
                }
            }
        }
        return new Site(host, resolver, any(advertisements()), hostNames(host));
    }

    private List<String> hostNames(int host) {
        List<String> all = new ArrayList<>(haveSameHostName ? List.of("clone") : List.of());
        if (haveSameHostName || oneIn(4)) {
            all.addAll(names(host));
            networks.forEach(network -> all.add(network.address(host)));
        }
        return all;
    }

    /// The name of a host, and its alias.
    private List<String> names(int host) {
        String domain = hasLongNames ? ".example" : "";
        return List.of("h" + host + domain, "alias" + host + domain);
    }

    /// A node that plain Erlang always reaches, so that every scene has a call that must connect.
    private Target control() {
        String hostPart = hasLongNames ? "127.0.0.1" : "localhost";
        return new Target(
                0, any(Scene.HOSTS), hostPart, FIRST_PORT, new Everywhere(), registered());
    }

    private Target target(int number, List<Site> sites) {
        int host = hasSharedPort ? number : any(Scene.HOSTS);
        int port = hasSharedPort ? Scene.SHARED_PORT : FIRST_PORT + number;
        String hostPart = hasLongNames && oneIn(3) ? any(networks).address(host) : any(names(host));
        Binding binding =
                hasSharedPort || oneIn(2)
                        ? new Everywhere()
                        : new Only(bound(hostPart, any(sites)));
        Listing listing =
                oneIn(hasSharedPort ? 2 : 3)
                        ? mapped(host, hostPart, binding, sites)
                        : registered();
        return new Target(number, host, hostPart, port, binding, listing);
    }

    /// Picks the only network on which a node listens. Usually that is the network to which the
    /// caller resolves the node's host part.
    private Network bound(String hostPart, Site caller) {
        return oneIn(5)
                ? any(networks)
                : Network.of(caller.resolver().getOrDefault(hostPart, hostPart));
    }

    private Listing registered() {
        return new Registered(
                any(List.of(CallerMode.NO_SETTING, CallerMode.CLIENT, CallerMode.LIBRARY)));
    }

    /// Picks a valid mapping for a node: either to an address at which the node listens, or by a
    /// host name that resolves on the host that adds the mapping.
    private Listing mapped(int host, String hostPart, Binding binding, List<Site> sites) {
        Site writer = any(sites);
        if (writer.resolver().containsKey(hostPart) && oneIn(2)) {
            return new MappedByName(writer.host());
        }
        Network network =
                switch (binding) {
                    case Only(Network only) -> only;
                    case Everywhere() ->
                            networks.stream()
                                    .filter(it -> it.address(host).equals(hostPart))
                                    .findAny()
                                    .orElseGet(() -> any(networks));
                };
        return new MappedByAddress(network.isLoopback() ? host : writer.host(), network);
    }

    private Change change(Site site) {
        List<Advertise> others = new ArrayList<>(advertisements());
        others.remove(site.advertise());
        return oneIn(3)
                ? new Change.Stop(site.host())
                : new Change.Restart(site.host(), any(others));
    }

    private List<Advertise> advertisements() {
        return networks.contains(VPN)
                ? List.of(Advertise.UNSET, Advertise.LAN, Advertise.VPN)
                : List.of(Advertise.UNSET, Advertise.LAN);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

package io.epmesh.cli;

import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.FullName;
import io.epmesh.names.PeerEntry;
import io.epmesh.node.config.Setting;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Determines which ordinary nodes can use a mapping. They resolve the host part, ask the epmd at
/// that address, and connect to the same address.
///
/// @param settings of this host's peer
/// @param systemResolver resolves a host part to an address literal, without the mesh
record MappingReach(
        List<Setting> settings,
        List<PeerEntry> peers,
        Function<String, Optional<String>> systemResolver) {
    private static final String MODULE = "only nodes with -epmd_module epmesh_epmd can use it";

    /// One sentence; empty if all nodes can use it.
    ///
    /// @param address literal to which the mapping leads
    Optional<String> limitation(FullName node, String address) {
        String host = node.host();
        if (List.of(setting("mesh-host").split("[,\\s]+")).contains(host)) {
            return Optional.empty();
        }
        Optional<PeerEntry> peer =
                peers.stream()
                        .filter(it ->
                                it.state() != PeerEntry.State.LEFT && it.hosts().contains(host))
                        .findFirst();
        if (peer.filter(
                        it ->
                                it.advertise().contains(address)
                                        || it.hosts().contains(address)
                                        || (it.self() && OwnAddresses.containsLiteral(address)))
                .isPresent()) {
            return Optional.empty();
        }
        Optional<String> epmdAddress =
                peer.flatMap(it -> it.advertise().stream().findFirst())
                        .or(() -> systemResolver.apply(host));
        if (epmdAddress.isPresent()) {
            return Optional.of(
                    epmdAddress.get().equals(address)
                            ? "%s, unless an epmd at %s knows the node".formatted(MODULE, address)
                            : "%s: for all others %s is %s"
                                    .formatted(MODULE, host, epmdAddress.get()));
        }
        return Optional.of(
                setting("dns").equals("off")
                        ? MODULE + ", because this peer has no DNS port"
                        : "ordinary nodes need 'epmesh env'. Unless %s has an epmd, they connect"
                                        .formatted(host)
                                + " through their peer, and lose the connection if the peer stops");
    }

    private String setting(String key) {
        return settings.stream()
                .filter(it -> it.key().equals(key))
                .map(Setting::value)
                .findFirst()
                .orElse("off");
    }

    /// Asks the system's resolver, for a second at most.
    static Optional<String> resolve(String host) {
        return CompletableFuture.supplyAsync(
                        () -> lookUp(host), Thread.ofPlatform().name("resolve").daemon()::start)
                .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
                .join();
    }

    private static Optional<String> lookUp(String host) {
        try {
            return Optional.of(InetAddress.getByName(host).getHostAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}

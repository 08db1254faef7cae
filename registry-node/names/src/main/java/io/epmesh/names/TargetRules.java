package io.epmesh.names;

import io.epmesh.names.PeerHosts.Host;
import java.util.Optional;
import java.util.function.Function;

/// Decides where a new mapping leads. A request with a target or an address comes from an import,
/// which has resolved it already. For all others, [#decide] applies the rules under "The address of
/// a mapping" in `docs/mappings.md`.
///
/// See [MappingTarget#of] for the components.
record TargetRules(
        MappingRequest request,
        PeerHosts hosts,
        Function<String, Optional<String>> resolver,
        Function<String, Optional<String>> quickResolver) {

    /// {@return the target; empty if the host is not known}
    Optional<MappingTarget> decide() {
        if (request.target().isPresent()) {
            return request.target();
        }
        Optional<Host> host = namesOneHost() ? hosts.named(name()) : Optional.empty();
        if (request.address().isPresent()) {
            String given = request.address().get();
            return Optional.of(host.isPresent() ? ofPeerName(host.get(), given) : ofName(given));
        }
        if (host.isPresent()) {
            return Optional.of(ofPeerName(host.get()));
        }
        // The host part of a node such as x@localhost, without another host.
        if (request.host().isEmpty() && Hosts.isLocalhost(name())) {
            return Optional.of(fixed(ownLoopback()));
        }
        return Hosts.isLiteral(name())
                ? resolve(resolver).map(this::ofAddress)
                : resolve(resolver).map(this::ofNameResolvedHere);
    }

    /// The name of a peer's host means that host, at its advertised address or at another of its
    /// addresses to which the name resolves. If the peer is dead, the host may have moved, so the
    /// name may lead anywhere.
    private MappingTarget ofPeerName(Host host) {
        boolean mayLeadElsewhere = !host.isLiving() || host.hasAnySecondaryAddress();
        String address =
                (mayLeadElsewhere ? resolve(quickResolver) : Optional.<String>empty())
                        .filter(it -> !host.isLiving() || host.hasSecondaryAddress(it))
                        .orElse(host.advertise().getFirst());
        if (host.hasSecondaryAddress(address)) {
            return following(host, address).pinning();
        }
        return Hosts.isLoopbackAddress(address) || host.advertise().contains(address)
                ? following(host, host.successorOf(address))
                : ofAddress(address);
    }

    /// An address that came with the name may be out of date, or the loopback address of another
    /// host. The name then wins, if the user gave it as the host.
    private MappingTarget ofPeerName(Host host, String address) {
        boolean isUnusable =
                Hosts.isLoopbackAddress(address) || (host.isLiving() && !host.has(address));
        return (isUnusable && request.host().isPresent()) || host.advertise().contains(address)
                ? following(host, host.successorOf(address))
                : ofAddress(address);
    }

    /// A name that resolves to loopback here, such as `localhost`, means this host.
    private MappingTarget ofNameResolvedHere(String address) {
        if (!Hosts.isLoopbackAddress(address) || request.node().hasLoopbackHost()) {
            return ofName(address);
        }
        return hosts.here()
                .map(here -> following(here, here.successorOf(address), Optional.of(address)))
                .orElse(fixed(address));
    }

    /// Any other name keeps the address that it has now, until a peer starts under that name.
    private MappingTarget ofName(String address) {
        if (!namesOneHost()
                || Hosts.isLoopbackAddress(address)
                || hosts.advertising(address).isPresent()) {
            return ofAddress(address);
        }
        FollowedHost later = new FollowedHost(name(), Optional.empty(), Optional.empty());
        return new MappingTarget(address, Optional.of(later));
    }

    /// An address stays. If a peer advertises it, the mapping follows that peer once it has lost
    /// the address.
    private MappingTarget ofAddress(String address) {
        return hosts.advertising(address)
                .filter(_ -> !Hosts.isLoopbackAddress(address))
                .map(host -> following(host, address).pinning())
                .orElse(fixed(address));
    }

    private String ownLoopback() {
        return quickResolver.apply(name()).filter(Hosts::isLoopbackAddress).orElse("127.0.0.1");
    }

    private String name() {
        return request.hostName();
    }

    /// False for loopback names and for addresses, which any peer may list among its host names.
    private boolean namesOneHost() {
        return !Hosts.isLoopback(name()) && !Hosts.isLiteral(name());
    }

    private Optional<String> resolve(Function<String, Optional<String>> with) {
        return MappingRequest.isShortAddress(name()) ? Optional.empty() : with.apply(name());
    }

    private static MappingTarget fixed(String address) {
        return new MappingTarget(address, Optional.empty());
    }

    private static MappingTarget following(Host host, String address) {
        return following(host, address, Optional.empty());
    }

    private static MappingTarget following(Host host, String address, Optional<String> loopback) {
        FollowedHost followed =
                new FollowedHost(host.names().getFirst(), Optional.of(host.peer()), loopback);
        return new MappingTarget(address, Optional.of(followed));
    }
}

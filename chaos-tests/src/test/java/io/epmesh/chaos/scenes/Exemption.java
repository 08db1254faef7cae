package io.epmesh.chaos.scenes;

import io.epmesh.chaos.scenes.Target.Everywhere;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.MappedByName;
import java.util.Optional;

/// The documented cases in which epmesh connects differently from plain Erlang. At most one applies
/// to a call. Add a case only together with the page of the manual that states it.
enum Exemption {
    /// The Erlang client dials the address that the user has chosen for the target's peer. This
    /// applies to a registered node on another host that listens on all addresses and whose host
    /// part is not an IP address. Our replacement for epmdless does the same.
    CLIENT_DIALS_ADVERTISE("client-connections.md#which-address-is-dialled") {
        @Override
        boolean applies(Scene scene, CallerMode mode, Call call) {
            Target target = call.target();
            return !mode.isOrdinary()
                    && scene.hasChosenNetwork(target.host(), call.round())
                    && !call.isLocal()
                    && !target.isMapped()
                    && !target.isNamedByAddress()
                    && target.binding() instanceof Everywhere;
        }

        @Override
        Optional<Network> dialled(Scene scene, Call call) {
            return Optional.of(advertised(scene, call.target(), call.round()));
        }
    },

    /// The Erlang client dials the address in a mapping, whatever the host part resolves to. So
    /// does our replacement for the epmdless library (`migrating.md`).
    CLIENT_DIALS_MAPPED_ADDRESS("client-connections.md#which-address-is-dialled") {
        @Override
        boolean applies(Scene scene, CallerMode mode, Call call) {
            return !mode.isOrdinary() && call.target().listing() instanceof MappedByAddress;
        }

        @Override
        Optional<Network> dialled(Scene scene, Call call) {
            return Optional.of(((MappedByAddress) call.target().listing()).network());
        }
    },

    /// A mapping without an address points to the address to which its writer resolved the host
    /// name, or follows the address that this host advertises. The Erlang client dials that address
    /// unless the name resolves to loopback. Our replacement for epmdless does the same if the
    /// nodes do not share one port, which the original library could not handle.
    CLIENT_DIALS_MAPPED_HOST("mappings.md#the-address-of-a-mapping") {
        @Override
        boolean applies(Scene scene, CallerMode mode, Call call) {
            return (mode == CallerMode.CLIENT
                            || (mode == CallerMode.LIBRARY && !scene.hasSharedPort()))
                    && call.target().listing() instanceof MappedByName
                    && scene.named(call).filter(Network::isLoopback).isEmpty();
        }

        @Override
        Optional<Network> dialled(Scene scene, Call call) {
            Target target = call.target();
            Site writer = scene.site(((MappedByName) target.listing()).writer(), Round.BEFORE);
            Site own = scene.site(target.host(), Round.BEFORE);
            Network resolved = Network.of(writer.resolver().getOrDefault(target.hostPart(), ""));
            boolean follows =
                    resolved.isLoopback()
                            ? own.peerHasName(target) || !call.isLocal()
                            : own.peerHasName(target) && resolved == own.advertise().network();
            return Optional.of(follows ? advertised(scene, target, call.round()) : resolved);
        }
    },

    /// A caller with Erlang's own `erl_epmd` reaches a mapped, unregistered node only if a peer
    /// runs on that node's host, and the host part is a name or an address of that peer.
    ORDINARY_NODE_NEEDS_THE_HOSTS_PEER("mappings.md#which-nodes-can-use-a-mapping") {
        @Override
        boolean applies(Scene scene, CallerMode mode, Call call) {
            Target target = call.target();
            boolean isAnswered =
                    scene.hasPeer(target.host(), call.round())
                            && scene.site(target.host(), call.round()).peerHasName(target);
            return mode.isOrdinary() && target.isMapped() && !isAnswered;
        }

        @Override
        Optional<Network> dialled(Scene scene, Call call) {
            return Optional.empty();
        }
    };

    private final String page;

    Exemption(String page) {
        this.page = page;
    }

    abstract boolean applies(Scene scene, CallerMode mode, Call call);

    /// The network in which the caller dials the target instead; empty if it does not dial.
    abstract Optional<Network> dialled(Scene scene, Call call);

    private static Network advertised(Scene scene, Target target, Round round) {
        return scene.site(target.host(), round).advertise().network();
    }

    @Override
    public String toString() {
        return "%s (docs/%s)".formatted(name(), page);
    }
}

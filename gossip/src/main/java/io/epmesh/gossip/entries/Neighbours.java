package io.epmesh.gossip.entries;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.Rings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The peers that a peer keeps in touch with: those beside it on the [Rings] of all living peers.
/// In a small mesh these are all others. Owned by the gossip thread.
public final class Neighbours {
    /// Rumours travel on the first of the rings: each further one would add a copy for every peer.
    private static final int RUMOUR_RINGS = 2;

    private final PeerId self;
    private final Owners owners;
    private Set<PeerId> own = Set.of();

    /// All that speak version 2, including this one.
    private Rings forwarders = Rings.EMPTY;

    private final Map<PeerId, Set<PeerId>> forNews = new HashMap<>();
    private long generation = -1;

    public Neighbours(PeerId self, Owners owners) {
        this.self = self;
        this.owners = owners;
    }

    /// This peer's neighbours among all peers known to be living. Peers of version 1 forward
    /// nothing, so if there are any, the others also have neighbours among themselves.
    public Set<PeerId> own() {
        update();
        return own;
    }

    /// Those to which a peer sends news. They speak version 2.
    Set<PeerId> forNewsOf(PeerId peer) {
        update();
        return forNews.computeIfAbsent(peer, forwarders::linked);
    }

    /// Those that pass rumours on, and its neighbours of version 1. More than for news, since peers
    /// that are gone pass nothing on.
    Set<PeerId> forRumours() {
        Set<PeerId> some = new TreeSet<>(own());
        some.removeIf(forwarders::contains);
        some.addAll(forwarders.beside(self, RUMOUR_RINGS));
        return some;
    }

    private void update() {
        if (generation != owners.generation()) {
            generation = owners.generation();
            forNews.clear();
            Rings running = owners.running();
            forwarders = running;
            for (Owner owner : owners.old()) {
                forwarders = forwarders.minus(owner.id());
            }
            own = running.beside(self, Rings.COUNT);
            own.addAll(forwarders.beside(self, Rings.COUNT));
        }
    }
}

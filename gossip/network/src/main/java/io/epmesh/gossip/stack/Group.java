package io.epmesh.gossip.stack;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jgroups.Address;

/// Tracks each peer's JGroups address, and which peers JGroups suspects. Thread-safe: its monitor
/// guards all fields.
///
/// JGroups' views can be wrong, so a peer keeps its address here when it drops out of the view, and
/// any message from the peer ends the suspicion.
final class Group {
    /// For each peer, the incarnation to which messages are sent. The least recently heard peer
    /// comes first.
    private final SequencedMap<PeerId, MemberAddress> current = new LinkedHashMap<>();

    /// For each peer, the last incarnation besides the current one that has sent a message, such as
    /// the original of a cloned host.
    private final Map<PeerId, MemberAddress> other = new HashMap<>();

    /// The suspected peers. Invariant: each is a key of `current`, and the suspicion applies to the
    /// incarnation stored there.
    private final Set<PeerId> suspects = new HashSet<>();

    private Set<Address> view = Set.of();

    /// Installs a new JGroups view. Returns the peers that have dropped out of the view, which
    /// become suspects.
    synchronized List<MemberAddress> install(List<Address> members) {
        Set<Address> before = view;
        view = new LinkedHashSet<>(members);
        List<MemberAddress> lost = suspect(it -> before.contains(it) && !view.contains(it));
        members.stream()
                .filter(it -> !before.contains(it))
                .forEach(it -> MemberAddress.at(it).ifPresent(this::heard));
        return lost;
    }

    /// Records that an incarnation of a peer is running. It becomes current, unless a newer
    /// incarnation is known and not suspected. An older incarnation can take over because a clone
    /// may stop before its original.
    synchronized void heard(MemberAddress member) {
        MemberAddress known = current.get(member.peer());
        if (known != null
                && known.incarnation() > member.incarnation()
                && !suspects.contains(member.peer())) {
            other.put(member.peer(), member);
            return;
        }
        current.putLast(member.peer(), member);
        suspects.remove(member.peer());
        if (current.size() > Limits.OWNERS) {
            PeerId oldest = current.pollFirstEntry().getKey();
            other.remove(oldest);
            suspects.remove(oldest);
        }
    }

    /// Marks the peers whose current address matches as suspects, and returns them. Addresses of
    /// earlier incarnations are ignored.
    synchronized List<MemberAddress> suspect(Predicate<Address> which) {
        List<MemberAddress> members =
                current.values().stream().filter(it -> which.test(it.address())).toList();
        members.forEach(it -> suspects.add(it.peer()));
        return members;
    }

    /// Whether a peer has no address, or is suspect.
    synchronized boolean isUnreachable(PeerId peer) {
        return suspects.contains(peer) || !current.containsKey(peer);
    }

    synchronized Optional<Address> find(PeerId peer) {
        return Optional.ofNullable(current.get(peer)).map(MemberAddress::address);
    }

    synchronized Optional<Address> find(PeerId peer, long incarnation) {
        return Stream.concat(
                        Stream.ofNullable(current.get(peer)), Stream.ofNullable(other.get(peer)))
                .filter(it -> it.incarnation() == incarnation)
                .map(MemberAddress::address)
                .findFirst();
    }

    /// JGroups' members, the coordinator first.
    synchronized Set<Address> view() {
        return Collections.unmodifiableSet(view);
    }
}

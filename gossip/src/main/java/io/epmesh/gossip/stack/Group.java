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

/// Knows each peer's JGroups address, and which ones JGroups suspects. Guarded by itself.
///
/// Views mislead, so a peer keeps its address when it drops out of one, and any message from it
/// ends the suspicion.
final class Group {
    /// The run that gets a peer's messages, oldest peer first.
    private final SequencedMap<PeerId, MemberAddress> current = new LinkedHashMap<>();

    /// The last run besides the current one that has spoken, such as the original of a clone.
    private final Map<PeerId, MemberAddress> other = new HashMap<>();

    /// Invariant: these are keys of `current`, and refer to that run.
    private final Set<PeerId> suspects = new HashSet<>();

    private Set<Address> view = Set.of();

    /// Returns the peers that have dropped out.
    synchronized List<MemberAddress> install(List<Address> members) {
        Set<Address> before = view;
        view = new LinkedHashSet<>(members);
        List<MemberAddress> lost = suspect(it -> before.contains(it) && !view.contains(it));
        members.stream()
                .filter(it -> !before.contains(it))
                .forEach(it -> MemberAddress.at(it).ifPresent(this::heard));
        return lost;
    }

    /// The newest run is current, unless it is suspect: a clone may end before its original.
    synchronized void heard(MemberAddress run) {
        MemberAddress known = current.get(run.peer());
        if (known != null
                && known.incarnation() > run.incarnation()
                && !suspects.contains(run.peer())) {
            other.put(run.peer(), run);
            return;
        }
        current.putLast(run.peer(), run);
        suspects.remove(run.peer());
        if (current.size() > Limits.OWNERS) {
            PeerId oldest = current.pollFirstEntry().getKey();
            other.remove(oldest);
            suspects.remove(oldest);
        }
    }

    /// Returns the current runs at these addresses. The ghost of an earlier run is not among them.
    synchronized List<MemberAddress> suspect(Predicate<Address> which) {
        List<MemberAddress> runs =
                current.values().stream().filter(it -> which.test(it.address())).toList();
        runs.forEach(it -> suspects.add(it.peer()));
        return runs;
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

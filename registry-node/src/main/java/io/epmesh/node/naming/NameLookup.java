package io.epmesh.node.naming;

import io.epmesh.gossip.PeerId;
import io.epmesh.node.naming.NodeEntry.HostIs;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds the current entry of a name. The table may lag behind what this host's own nodes were told
/// when they registered, so their entries come from [Own]. Any thread.
///
/// @param table the newest
/// @param own the nodes that are registered on this host
public record NameLookup(Supplier<NameTable> table, Own own) {
    /// Finds a node that is registered on this host.
    public interface Own {
        /// {@return its entry as the table will have it; empty if it is not registered}
        ///
        /// @param name short name, or the full name of a namesake
        /// @param self this peer
        Optional<NodeEntry> entry(String name, PeerId self);
    }

    /// The entry for a full name, as [NameTable#lookup].
    ///
    /// @param node full name; `localhost` and 127.x mean this host
    /// @return the winner
    public Optional<NodeEntry> full(FullName node) {
        NameTable now = table.get();
        Optional<NodeEntry> shown = now.lookup(node);
        return shown.isPresent() && !isOwn(shown.get(), now)
                ? shown
                : own(node.name(), shown, now)
                        .filter(entry -> answers(entry, node, now))
                        .or(() -> own(node.toString(), shown, now));
    }

    /// The entry for a short name on this host, as [NameTable#lookupHere].
    ///
    /// @param name short name
    /// @return the entry
    public Optional<NodeEntry> here(String name) {
        NameTable now = table.get();
        Optional<NodeEntry> shown = now.lookupHere(name);
        return own(name, shown, now).or(() -> shown.filter(entry -> !isOwn(entry, now)));
    }

    /// The node with a short name and an assumed host part, as [NameTable#lookupAssumed].
    ///
    /// @param name short name
    /// @return the winner if there are several
    public Optional<NodeEntry> assumed(String name) {
        NameTable now = table.get();
        Optional<NodeEntry> shown = now.lookupAssumed(name);
        return shown.isPresent() && !isOwn(shown.get(), now)
                ? shown
                : own(name, shown, now).filter(entry -> entry.hostIs() == HostIs.ASSUMED);
    }

    /// Takes the standing from the table.
    private Optional<NodeEntry> own(String name, Optional<NodeEntry> shown, NameTable now) {
        return own.entry(name, now.snapshot().self())
                .map(entry ->
                        shown.filter(it -> isOwn(it, now))
                                .map(it -> entry.as(it.standing()))
                                .orElse(entry));
    }

    private static boolean isOwn(NodeEntry entry, NameTable now) {
        return entry.peer().equals(Optional.of(now.snapshot().self().toString()));
    }

    private static boolean answers(NodeEntry entry, FullName node, NameTable now) {
        return entry.node().equals(node)
                || (entry.hostIs() == HostIs.ASSUMED
                        && (node.isOfSpeaker() || now.hostsHere().contains(node.host())));
    }
}

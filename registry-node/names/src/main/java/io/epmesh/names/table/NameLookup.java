package io.epmesh.names.table;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.HostIs;
import java.util.Optional;

/// Finds the current entry for a name. A local node's registration is acknowledged before it
/// reaches the table, so entries of local nodes are read from [Own] instead. Thread-safe.
///
/// @param own the nodes that are registered on this host
public record NameLookup(NameTable table, Own own) {
    /// Finds a node that is registered on this host.
    public interface Own {
        /// {@return the entry that the table will have for the node; empty if it is not registered}
        ///
        /// @param name the short name, or the full name if the short name is a duplicate on this
        ///   host
        Optional<NodeEntry> entry(String name, PeerId self);
    }

    /// The entry for a full name, as [NameTable#lookup].
    ///
    /// @param node full name; `localhost` and 127.x mean this host
    /// @return the winner
    public Optional<NodeEntry> full(FullName node) {

        Optional<NodeEntry> inTable = table.lookup(node);
        return inTable.isPresent() && !table.isOwn(inTable.get())
                ? inTable
                : own(node.name(), inTable)
                        .filter(entry -> matches(entry, node))
                        .or(() -> own(node.toString(), inTable))
                        .filter(entry -> inTable.isPresent() || !table.isForeign(entry));
    }

    /// The entry for a short name on this host, as [NameTable#lookupHere].
    public Optional<NodeEntry> here(String name) {

        Optional<NodeEntry> inTable = table.lookupHere(name);
        return own(name, inTable).or(() -> inTable.filter(entry -> !table.isOwn(entry)));
    }

    /// The node with a short name and an assumed host part, as [NameTable#lookupAssumed].
    ///
    /// @return the winner if there are several
    public Optional<NodeEntry> assumed(String name) {

        Optional<NodeEntry> inTable = table.lookupAssumed(name);
        return inTable.isPresent() && !table.isOwn(inTable.get())
                ? inTable
                : own(name, inTable).filter(entry -> entry.hostIs() == HostIs.ASSUMED);
    }

    /// Returns the entry of a local node, with its rank among same-named entries copied from the
    /// table.
    private Optional<NodeEntry> own(String name, Optional<NodeEntry> inTable) {
        return own.entry(name, table.snapshot().self())
                .map(entry ->
                        inTable.filter(table::isOwn).map(it -> entry.as(it.rank())).orElse(entry));
    }

    private boolean matches(NodeEntry entry, FullName node) {
        return entry.node().equals(node)
                || (entry.hostIs() == HostIs.ASSUMED
                        && (node.hasLoopbackHost() || table.hostsHere().contains(node.host())));
    }
}

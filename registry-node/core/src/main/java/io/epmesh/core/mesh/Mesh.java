package io.epmesh.core.mesh;

import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.report.Status;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.Scope;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.table.MeshTotals;
import io.epmesh.names.table.NameCounts;
import io.epmesh.names.watch.NameHistory;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/// The registry as the mesh session and the HTTP interface see it: names, mappings and peers.
///
/// Any thread may call. Reads use the published immutable snapshot and never block. Writes and
/// [#status()] return stages that may complete on any thread, with a result that says what
/// happened. A stage that fails reports a bug, or an [io.epmesh.gossip.UnavailableException].
public interface Mesh {
    /// Lists the names that this peer knows. Like the other lists, it reads each element from the
    /// current table during iteration, so that long lists take no memory.
    ///
    /// @param scope the whole mesh, or this host alone
    /// @param wanted selects the names. The entries of other names are not decoded
    /// @return entries sorted by full name, conflicting ones next to each other. Each name that is
    ///   not wanted gives an empty element, so that the caller can pause during a long search
    Iterator<Optional<NodeEntry>> names(Scope scope, Predicate<FullName> wanted);

    /// Counts the names of the mesh, without listing them.
    NameCounts counts();

    /// Counts the registrations and mappings of the mesh, without listing them.
    MeshTotals totals();

    /// The current name table and its recent changes. It has the entries that [#lookup] finds for a
    /// full name, except those found through `static-port` rules or alternative host names.
    NameHistory history();

    /// {@return the newest events that this peer has seen}
    EventHistory events();

    /// Adds a listener for changes of [#history] and [#events].
    ///
    /// @param changed called on the publishing thread: must be quick and never block
    /// @return removes it; it may be called once more after that
    Runnable onChange(Runnable changed);

    /// Finds one node. If entries conflict, the winner counts.
    ///
    /// @param node a full name `x@host`, or a short name `x`, which means this host's `x`
    /// @return the entry, if there is one
    Optional<NodeEntry> lookup(String node);

    /// {@return what a host name of the mesh resolves to on this host}
    ResolvedHost resolvedHost(String host);

    /// See [io.epmesh.core.lookup.Resolver#withDoubt].
    NodeEntry withDoubt(NodeEntry entry);

    /// {@return whether a running peer has a [io.epmesh.names.NameReservation] for the node}
    boolean isReserved(FullName node);

    /// Checks whether the mapping of a client's node leads to that client; see [MappingCheck].
    CompletionStage<MappingCheck.Result> mappingLeadsTo(MappingCheck.Client client);

    OwnNodes localNodes();

    /// Call this before a lookup. If the lookup would fail while new nodes with the same short name
    /// have unverified host parts, those nodes are probed for their full names now.
    ///
    /// @param node as for [#lookup]; it need not be valid
    /// @return completes within 1.5 s, when the lookup can be answered; empty if there is no need
    ///   to wait
    Optional<CompletionStage<Void>> pendingName(String node);

    /// Waits until this peer has received the other members' writes. Call this before writing or
    /// listing mappings, rules or the mesh's names, and pass any warning on to the client. Lookups
    /// and registrations never call it.
    ///
    /// @return completes within 3 s on fast links, with a warning if this peer may still be out of
    ///   date
    CompletionStage<Optional<Staleness>> catchUp();

    /// {@return the longest round trip to a peer that is up}
    RoundTrip slowestLink();

    /// {@return all known peers, including this one} Peers known only from before a restart come
    /// last.
    Iterator<PeerEntry> peers();

    /// {@return the mappings of the mesh, sorted by full name}
    Iterator<MappingEntry> mappings();

    /// {@return whether this peer has joined, and whether its hosts file is up to date}
    ///
    /// @param host whose line in the file matters; empty: those of all peers
    Readiness readiness(Optional<String> host);

    /// {@return whether this peer has received another one's state since its start, or neither
    /// remembers other peers nor has other hosts in `join`}
    boolean knowsMesh();

    /// Asks all peers for their digests.
    ///
    /// @return the answer within about 1 s, which lists the peers that did not reply
    CompletionStage<Status> status();

    /// Asks this peer's neighbours for their digests, over connections that are open anyway.
    ///
    /// @return the answer within about 1 s, with at least the neighbours
    CompletionStage<Status> statusNearby();

    /// Adds a mapping, or replaces the one of that name. A request with neither host nor address
    /// gets the advertised address of the peer on the name's host, or else what that host resolves
    /// to now. A mapping that exists already is written again, but is [WriteOutcome.Done] without a
    /// change.
    CompletionStage<WriteOutcome> addMapping(MappingRequest request);

    /// Removes a mapping. If there is none, that is [WriteOutcome.Done] without a change, or
    /// refused if this peer has not caught up since its start.
    ///
    /// @param node a valid full node name
    CompletionStage<WriteOutcome> removeMapping(String node);

    /// Adds and removes several mappings, all or none.
    CompletionStage<Edited> editMappings(MappingEdits edits);

    /// The result of [#editMappings].
    ///
    /// @param changed the edits that made a difference, if the write is done
    record Edited(WriteOutcome outcome, MappingEdits changed) {}

    /// Measures each edit against the limits, additions first, and changes nothing.
    CompletionStage<MappingGrowth> measure(MappingEdits edits);

    /// Adds a mapping backdated to `made`, so that it does not replace a mapping written after that
    /// time.
    CompletionStage<WriteOutcome> addLate(MappingRequest request, Instant made);

    /// Removes a mapping as of the time `made`, so that a mapping written after that time stays.
    CompletionStage<WriteOutcome> removeLate(FullName node, Instant made);

    /// Forgets a peer that will not return, with all of its registrations. If it has left already,
    /// that is [WriteOutcome.Done] without a change.
    ///
    /// @param peer its id, a unique prefix of it, or one of its host names
    CompletionStage<WriteOutcome> forget(String peer);

    /// Finds the outcome that [#forget] would have now, and changes nothing.
    CompletionStage<WriteOutcome> checkForget(String peer);

    /// Notifies the mesh that this peer leaves, withdraws its names and then stops the daemon.
    ///
    /// @param answered completes when the caller has passed on the outcome; the daemon stops only
    ///   after that
    CompletionStage<WriteOutcome> leave(CompletionStage<?> answered);
}

package io.epmesh.core.session;

import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.events.Event;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.names.watch.NameWatch;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Answers the [NameCalls].
record NameHandlers(Mesh mesh) {
    /// Node entries per frame. An entry takes at most 8 KiB, so this many fit easily.
    private static final int PER_PART = 100;

    void addTo(Handlers handlers) {
        handlers.add(NameCalls.LIST, this::list);
        handlers.now(NameCalls.LOOKUP, (node, session) -> session.lookup(node))
                .after((node, session) -> session.pendingName(node));
        handlers.add(NameCalls.ENTRIES, this::entries);
        handlers.add(NameCalls.CLUSTER, this::cluster);
        handlers.now(NameCalls.TOTALS, (_, _) -> mesh.totals());
        handlers.now(NameCalls.RESERVATION, (node, _) -> mesh.isReserved(FullName.parse(node)));
        handlers.now(NameCalls.RESOLVED_HOST, (host, _) -> mesh.resolvedHost(host));
        handlers.add(NameCalls.WATCH, this::watch);
        handlers.now(NameCalls.UNWATCH, NameHandlers::unwatch);
        handlers.add(NameCalls.EVENTS, this::events);
    }

    private void list(NameCalls.Query query, SessionReply<Part<NodeEntry>> reply) {
        Optional<Glob> pattern = query.glob().map(Glob::parse);
        Predicate<FullName> isSelected = query.selection().map(this::selected).orElse(_ -> true);
        send(
                mesh.names(
                        query.scope(),
                        isSelected.and(it -> pattern.isEmpty() || pattern.get().matches(it))),
                reply);
    }

    private Predicate<FullName> selected(NameCalls.Selection selection) {
        Set<FullName> registered =
                selection.peer().stream()
                        .flatMap(id ->
                                mesh.history()
                                        .table()
                                        .registrations()
                                        .filter(it ->
                                                id.equals(NameCalls.Selection.ANY_PEER)
                                                        || it.peer().equals(selection.peer())))
                        .map(NodeEntry::node)
                        .collect(Collectors.toSet());
        List<Glob> globs = selection.globs().stream().map(Glob::parse).toList();
        return name -> registered.contains(name) || Glob.anyMatches(globs, name);
    }

    private void entries(String node, SessionReply<Part<NodeEntry>> reply) {
        List<NodeEntry> entries = mesh.history().table().entries(FullName.parse(node));
        send(entries.stream().map(Optional::of).iterator(), reply);
    }

    private void cluster(String glob, SessionReply<Part<NodeEntry>> reply) {
        Glob pattern = Glob.parse(glob);
        send(
                mesh.history()
                        .table()
                        .clusterNodes()
                        .map(it -> Optional.of(it).filter(_ -> pattern.matches(it.node())))
                        .iterator(),
                reply);
    }

    private static void send(
            Iterator<Optional<NodeEntry>> entries, SessionReply<Part<NodeEntry>> reply) {
        reply.parts(
                new ListParts<Optional<NodeEntry>, Part<NodeEntry>>(
                        entries,
                        Optional::isPresent,
                        PER_PART,
                        (more, nodes) ->
                                new Part<>(
                                        more,
                                        nodes.stream()
                                                .map(it ->
                                                        reply.session().reachable(it.orElseThrow()))
                                                .toList())));
    }

    private void watch(NameCalls.Watch request, SessionReply<NameUpdate> reply) {
        NameWatch watch =
                new NameWatch(mesh::history, request.glob().map(Glob::parse), request.since());
        reply.watch(() -> watch.next().map(it -> reachable(it, reply.session())));
    }

    private static Nothing unwatch(long watch, Session session) {
        session.watches.end(watch);
        return Nothing.NOTHING;
    }

    private void events(NameCalls.Events request, SessionReply<Part<Event>> reply) {
        if (request.follow()) {
            reply.watch(new EventWatch(mesh, request.since()));
        } else {
            reply.parts(EventWatch.parts(mesh, request.since()));
        }
    }

    /// Leaves out every cluster state but `drained`. Otherwise each report would be a change of the
    /// node to the programs that subscribe.
    private static NameUpdate reachable(NameUpdate update, Session session) {
        List<NodeEntry> nodes =
                update.nodes().stream()
                        .map(session::reachable)
                        .map(it ->
                                it.with(
                                        it.isDrained()
                                                ? Optional.of(ClusterState.DRAINED)
                                                : Optional.empty()))
                        .toList();
        return new NameUpdate(update.kind(), update.more(), update.version(), nodes, update.gone());
    }
}

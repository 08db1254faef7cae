package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.Scope;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventId;
import io.epmesh.names.table.MeshTotals;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.names.watch.NameVersion;
import java.util.List;
import java.util.Optional;

/// The requests that read the names of nodes, and the events of the mesh.
public final class NameCalls {
    private static final List<Scope> SCOPES = List.of(Scope.MESH, Scope.LOCAL);
    private static final List<NameUpdate.Kind> KINDS =
            List.of(NameUpdate.Kind.CHANGES, NameUpdate.Kind.SNAPSHOT);
    private static final Codec<NodeEntry> NODE = new Codec<>(EntryCodec::node, EntryCodec::node);
    private static final Codec<Event> EVENT = new Codec<>(EntryCodec::event, EntryCodec::event);
    private static final Codec<Long> NUMBER = new Codec<>(FieldWriter::u32, in -> in.u32("watch"));
    private static final Codec<ResolvedHost> RESOLVED =
            new Codec<>(NameCalls::writeResolved, NameCalls::readResolved);
    private static final Codec<MeshTotals> COUNTS =
            new Codec<>(
                    (out, it) ->
                            out.u32(it.registered())
                                    .u32(it.nameConflicts())
                                    .u32(it.mappings())
                                    .u32(it.mappingConflicts()),
                    in ->
                            new MeshTotals(
                                    in.u32("registered"),
                                    in.u32("nameConflicts"),
                                    in.u32("mappings"),
                                    in.u32("mappingConflicts")));
    private static final Codec<NameUpdate> UPDATE = new Codec<>(NameCalls::write, NameCalls::read);

    public static final Call<Query, Part<NodeEntry>> LIST =
            Call.of(1, Rights.READER, Query.CODEC, NODE.parts("nodes"))
                    .afterBarrierIf(query -> query.scope() == Scope.MESH);

    /// Finds a node by its full name, or by a short name of the peer's host.
    public static final Call<String, Optional<NodeEntry>> LOOKUP =
            Call.of(2, Rights.READER, Codec.text("node"), NODE.optional("node"));

    /// Lists the entries of a full name, the winner first. Unlike [#LIST], it waits for no peer.
    public static final Call<String, Part<NodeEntry>> ENTRIES =
            Call.of(23, Rights.READER, Codec.text("node"), NODE.parts("nodes"));

    /// Lists the nodes that report a [io.epmesh.names.ClusterState], and match a glob.
    public static final Call<String, Part<NodeEntry>> CLUSTER =
            Call.of(26, Rights.READER, Codec.text("glob"), NODE.parts("nodes")).afterBarrier();

    /// Counts the nodes and mappings of the mesh.
    public static final Call<Nothing, MeshTotals> TOTALS =
            Call.of(27, Rights.READER, Codec.EMPTY, COUNTS).afterBarrier();

    /// Asks whether a running peer has reserved a full name. A peer does so for an unlisted node
    /// that may still run, but has not answered its probes.
    public static final Call<String, Boolean> RESERVATION =
            Call.of(16, Rights.READER, Codec.text("node"), Codec.bool("reserved"));

    /// Asks what a host name of the mesh resolves to on the peer's host. The peer answers at once.
    public static final Call<String, ResolvedHost> RESOLVED_HOST =
            Call.of(21, Rights.READER, Codec.text("host"), RESOLVED);

    /// Asks for all matching names, and then for their changes.
    public static final Call<Watch, NameUpdate> WATCH =
            Call.of(32, Rights.READER, Watch.CODEC, UPDATE);

    /// Ends the watch that the request with the given number began.
    public static final Call<Long, Nothing> UNWATCH =
            Call.of(33, Rights.READER, NUMBER, Codec.EMPTY);

    public static final Call<Events, Part<Event>> EVENTS =
            Call.of(34, Rights.READER, Events.CODEC, EVENT.parts("events"));

    /// The names to list: those of the scope that match `glob` and `selection`, where given.
    public record Query(Scope scope, Optional<String> glob, Optional<Selection> selection) {

        static final Codec<Query> CODEC = new Codec<>(Query::write, Query::read);

        public Query(Scope scope, Optional<String> glob) {
            this(scope, glob, Optional.empty());
        }

        private static void write(FieldWriter out, Query query) {
            out.choice(query.scope, SCOPES).optional(query.glob, FieldWriter::string);
            query.selection.ifPresent(it ->
                    out.list(it.globs, FieldWriter::string).optional(it.peer, FieldWriter::string));
        }

        private static Query read(FieldReader in) {
            return new Query(
                    in.choice("scope", SCOPES),
                    readGlob(in),
                    in.hasMore() ? Optional.of(Selection.read(in)) : Optional.empty());
        }
    }

    /// The names that match one of the globs, or are registered at a peer.
    ///
    /// @param peer its id, or [#ANY_PEER]
    public record Selection(List<String> globs, Optional<String> peer) {

        public static final String ANY_PEER = "*";

        private static Selection read(FieldReader in) {
            return new Selection(
                    in.list("globs", it -> it.string("glob")),
                    in.optional("peer", it -> it.string("peer")));
        }
    }

    /// The names to watch.
    ///
    /// @param glob empty: all
    /// @param since the version that the client got from an earlier watch of the same names
    public record Watch(Optional<String> glob, Optional<NameVersion> since) {
        static final Codec<Watch> CODEC =
                new Codec<>(
                        (out, it) ->
                                out.optional(it.glob, FieldWriter::string)
                                        .optional(it.since, EntryCodec::version),
                        in -> new Watch(readGlob(in), in.optional("since", EntryCodec::version)));
    }

    /// The events to send.
    ///
    /// @param since the last one that the client knows; empty: all that are kept
    /// @param follow whether to continue with new ones, as a watch does
    public record Events(Optional<EventId> since, boolean follow) {
        static final Codec<Events> CODEC =
                new Codec<>(
                        (out, it) -> out.optional(it.since, EntryCodec::eventId).bool(it.follow),
                        in ->
                                new Events(
                                        in.optional("since", EntryCodec::eventId),
                                        in.bool("follow")));
    }

    private NameCalls() {}

    private static Optional<String> readGlob(FieldReader in) {
        return in.optional("glob", it -> it.string("glob"));
    }

    private static void writeResolved(FieldWriter out, ResolvedHost host) {
        out.optional(
                        host.addresses(),
                        (fields, all) -> fields.list(all, (f, it) -> f.string(it.getHostAddress())))
                .bool(host.isRequired());
    }

    private static ResolvedHost readResolved(FieldReader in) {
        Optional<List<String>> literals =
                in.optional(
                        "addresses", fields -> fields.list("addresses", f -> f.string("address")));
        return new ResolvedHost(
                literals.map(all ->
                        all.stream().flatMap(it -> Addresses.parseRemote(it).stream()).toList()),
                // COMPAT(0.10.0): it sends 2 while its resolver fails.
                in.u8("required") == 1);
    }

    private static void write(FieldWriter out, NameUpdate update) {
        out.choice(update.kind(), KINDS).bool(update.more());
        EntryCodec.version(out, update.version());
        out.list(update.nodes(), EntryCodec::node)
                .list(update.gone(), (fields, name) -> fields.string(name.toString()));
    }

    private static NameUpdate read(FieldReader in) {
        return new NameUpdate(
                in.choice("kind", KINDS),
                in.bool("more"),
                EntryCodec.version(in),
                in.list("nodes", EntryCodec::node),
                in.list("gone", EntryCodec::name));
    }
}

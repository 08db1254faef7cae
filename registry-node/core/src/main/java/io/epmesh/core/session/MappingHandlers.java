package io.epmesh.core.session;

import io.epmesh.api.session.MappingCalls;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.mesh.MappingCheck;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.table.NameTable;
import java.util.Iterator;
import java.util.concurrent.CompletionStage;

/// Answers the [MappingCalls].
record MappingHandlers(Mesh mesh) {
    void addTo(Handlers handlers) {
        handlers.list(MappingCalls.LIST, this::list);
        handlers.write(MappingCalls.ADD, (it, log) -> add(it.checked(), log));
        handlers.write(MappingCalls.OVERRIDE, (it, log) -> add(it.checked(), log));
        handlers.add(MappingCalls.REMOVE, this::remove);
        handlers.write(MappingCalls.ADD_LATE, this::addLate);
        handlers.write(MappingCalls.REMOVE_LATE, this::removeLate);
        handlers.write(
                MappingCalls.BATCH, (it, log) -> log.edited(mesh.editMappings(it.checked())));
        handlers.add(
                MappingCalls.MEASURE,
                (it, reply) -> reply.when(mesh.measure(it.checked()), reply::now));
        handlers.add(MappingCalls.CHECK, this::check);
    }

    private Iterator<MappingEntry> list(MappingCalls.Query query) {
        NameTable table = mesh.history().table();
        if (query.node().isPresent()) {
            return table.mappingsOf(FullName.parse(query.node().get())).values().iterator();
        }
        return query.newest() == 0
                ? mesh.mappings()
                : table.notableMappings(query.newest()).iterator();
    }

    private CompletionStage<WriteOutcome> add(MappingRequest request, ChangeLog log) {
        return log.added(request, mesh.addMapping(request));
    }

    private CompletionStage<WriteOutcome> addLate(MappingCalls.AddLate late, ChangeLog log) {
        MappingRequest request = late.mapping().checked();
        return log.added(request, mesh.addLate(request, late.made()));
    }

    private CompletionStage<WriteOutcome> removeLate(MappingCalls.RemoveLate late, ChangeLog log) {
        FullName node = FullName.parse(late.node());
        return log.removed(node, mesh.removeLate(node, late.made()));
    }

    private void remove(String name, SessionReply<Boolean> reply) {
        FullName node = FullName.parse(name);
        reply.written(
                reply.session().changes.removed(node, mesh.removeMapping(node.toString())),
                WriteOutcome.Done::changed);
    }

    private void check(MappingCalls.Check request, SessionReply<Boolean> reply) {
        FullName node = FullName.parse(request.node());
        var client = new MappingCheck.Client(node, request.creation(), reply.session().remote());
        reply.when(
                mesh.mappingLeadsTo(client),
                result -> {
                    reply.session()
                            .registration
                            .ifPresent(it ->
                                    result.proved()
                                            .ifPresent(endpoint -> it.found(client, endpoint)));
                    reply.now(result.leadsToClient());
                });
    }
}

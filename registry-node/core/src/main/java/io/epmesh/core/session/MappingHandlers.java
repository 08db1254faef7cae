package io.epmesh.core.session;

import io.epmesh.api.session.MappingCalls;
import io.epmesh.core.mesh.MappingCheck;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;

/// Answers the [MappingCalls].
record MappingHandlers(Mesh mesh) {
    void addTo(Handlers handlers) {
        handlers.list(MappingCalls.LIST, _ -> mesh.mappings());
        handlers.write(MappingCalls.ADD, it -> mesh.addMapping(it.checked(false)));
        handlers.write(MappingCalls.OVERRIDE, it -> mesh.addMapping(it.checked(true)));
        handlers.add(MappingCalls.REMOVE, this::remove);
        handlers.write(MappingCalls.ADD_LATE, it -> mesh.addLate(it.checked(), it.made()));
        handlers.write(
                MappingCalls.REMOVE_LATE,
                it -> mesh.removeLate(FullName.parse(it.node()), it.made()));
        handlers.add(MappingCalls.CHECK, this::check);
    }

    private void remove(String node, SessionReply<Boolean> reply) {
        reply.written(
                mesh.removeMapping(FullName.parse(node).toString()), WriteOutcome.Done::changed);
    }

    private void check(MappingCalls.Check request, SessionReply<Boolean> reply) {
        FullName node = FullName.parse(request.node());
        var client = new MappingCheck.Client(node, request.creation(), reply.session().remote());
        reply.when(mesh.mappingLeadsTo(client), reply::now);
    }
}

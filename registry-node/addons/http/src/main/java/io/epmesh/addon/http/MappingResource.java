package io.epmesh.addon.http;

import io.epmesh.api.json.MeshJson;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import io.epmesh.names.table.MappingChanges;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Reads, adds and removes single mappings. Thread-safe.
final class MappingResource {
    private static final String PREFIX = "/api/v1/mappings/";
    private static final CompletableFuture<Void> IDLE = CompletableFuture.completedFuture(null);

    /// Starts queued writes. The previous write completes on the gossip thread, which must stay
    /// free.
    private static final Executor WRITER = Thread.ofVirtual().name("http-mapping")::start;

    private final Mesh mesh;

    /// The completion of the last queued write, for each name with a write in progress.
    private final Map<FullName, CompletableFuture<Void>> lastWrites = new ConcurrentHashMap<>();

    MappingResource(Mesh mesh) {
        this.mesh = mesh;
    }

    static boolean isResource(String path) {
        return path.startsWith(PREFIX);
    }

    /// @throws IllegalArgumentException if the name is not valid
    Reply get(String path) {
        FullName node = node(path);
        return find(node)
                .map(mapping -> Reply.ok(out -> MeshJson.mapping(out, mapping)))
                .orElseGet(() ->
                        Reply.error(
                                HttpResponseStatus.NOT_FOUND,
                                node + " (expected: a node with a mapping)"));
    }

    /// @throws IllegalArgumentException if the name, a condition or the body is not valid
    CompletionStage<Reply> put(String path, HttpHeaders headers, String text, ChangeLog log) {
        JsonBody body = JsonBody.parse(text, Set.of("host", "port", "override", "member"));
        Optional<String> host = body.text("host");
        MappingRequest request =
                new MappingRequest(
                        node(path),
                        new MappingValue(
                                host,
                                body.port("port"),
                                body.flag("override"),
                                body.flag("member")),
                        Optional.empty());
        return enqueue(
                request.node(),
                Precondition.of(headers),
                () ->
                        log.added(request, mesh.addMapping(request))
                                .thenApply(MappingResource::reply));
    }

    /// @throws IllegalArgumentException if the name or a condition is not valid
    CompletionStage<Reply> delete(String path, HttpHeaders headers, ChangeLog log) {
        FullName node = node(path);
        return enqueue(
                node,
                Precondition.of(headers),
                () ->
                        log.removed(node, mesh.removeMapping(node.toString()))
                                .thenApply(MappingResource::removal));
    }

    /// Serializes the writes to one name, so that none runs between a precondition and its write.
    private CompletionStage<Reply> enqueue(
            FullName node, Precondition condition, Supplier<CompletionStage<Reply>> write) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return Objects.requireNonNullElse(lastWrites.put(node, ended), IDLE)
                .thenComposeAsync(_ -> writeIfAllowed(node, condition, write), WRITER)
                .whenComplete((_, _) -> {
                    lastWrites.remove(node, ended);
                    ended.complete(null);
                });
    }

    private CompletionStage<Reply> writeIfAllowed(
            FullName node, Precondition condition, Supplier<CompletionStage<Reply>> write) {
        Optional<String> violation = condition.violation(find(node).isPresent());
        if (violation.isPresent()) {
            String text = "the mapping of %s %s".formatted(node, violation.get());
            return CompletableFuture.completedStage(
                    Reply.error(HttpResponseStatus.PRECONDITION_FAILED, text));
        }
        return write.get();
    }

    private Optional<MappingEntry> find(FullName node) {
        return MappingChanges.replaced(node, mesh.history().table());
    }

    private static FullName node(String path) {
        return FullName.parse(path.substring(PREFIX.length()));
    }

    private static Reply removal(WriteOutcome result) {
        return result instanceof WriteOutcome.Done done
                ? Reply.ok(out -> MeshJson.removal(out, done))
                : reply(result);
    }

    private static Reply reply(WriteOutcome result) {
        return Reply.ofWrite(result, out -> MeshJson.texts(out, Map.of("result", "done")));
    }
}

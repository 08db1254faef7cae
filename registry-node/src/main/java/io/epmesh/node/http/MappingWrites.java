package io.epmesh.node.http;

import io.epmesh.node.mesh.Mesh;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.MappingRequest;
import io.epmesh.node.naming.WriteResult;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// The resources that add and remove mappings. Thread-safe.
///
/// @param mesh carries out the writes
record MappingWrites(Mesh mesh) {
    private static final String PREFIX = "/api/v1/mappings/";

    /// Whether a path is one of these.
    static boolean isResource(String path) {
        return path.startsWith(PREFIX);
    }

    /// @throws IllegalArgumentException if the name or the body is not valid
    CompletionStage<Reply> put(String path, String text) {
        OrderBody body = OrderBody.parse(text, Set.of("host", "port", "override"));
        Optional<String> host =
                body.has("host") ? Optional.of(body.text("host", "")) : Optional.empty();
        MappingRequest request =
                new MappingRequest(
                        node(path),
                        host,
                        Optional.empty(),
                        body.port("port"),
                        body.flag("override"));
        return mesh.addMapping(request).thenApply(MappingWrites::reply);
    }

    /// @throws IllegalArgumentException if the name is not valid
    CompletionStage<Reply> delete(String path) {
        return mesh.removeMapping(node(path).toString()).thenApply(MappingWrites::reply);
    }

    private static FullName node(String path) {
        return FullName.parse(path.substring(PREFIX.length()));
    }

    private static Reply reply(WriteResult result) {
        return switch (result) {
            case WriteResult.Done _ ->
                    Reply.ok(out -> MeshJson.texts(out, Map.of("result", "done")));
            case WriteResult.Refused(String reason) ->
                    Reply.error(HttpResponseStatus.CONFLICT, reason);
            case WriteResult.Unknown(String reason) -> Reply.unknown(reason);
        };
    }
}

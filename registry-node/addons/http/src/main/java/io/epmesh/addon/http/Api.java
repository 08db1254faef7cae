package io.epmesh.addon.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.addon.relay.api.CableJson;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.json.StatusJson;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.mesh.ChangeLog;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Passes each request to its resource. Thread-safe.
final class Api {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private static final String NODES = "/api/v1/nodes/";

    /// Renders responses, so that this work does not run on the gossip or relay thread that
    /// delivers the result.
    private static final Executor WRITER = Thread.ofVirtual().name("http-writer")::start;

    private final Mesh mesh;
    private final Rules rules;
    private final RuleResource ruleResource;
    private final MappingResource mappings;
    private final Monitoring monitoring;

    Api(Mesh mesh, Rules rules, Monitoring monitoring) {
        this.mesh = mesh;
        this.rules = rules;
        this.ruleResource = new RuleResource(rules);
        this.mappings = new MappingResource(mesh);
        this.monitoring = monitoring;
    }

    /// @param body of a POST or PUT; otherwise empty
    CompletionStage<Reply> respond(
            InetAddress client, HttpMethod method, String uri, HttpHeaders headers, String body) {
        try {
            QueryStringDecoder query = new QueryStringDecoder(uri);
            String path = query.path();
            if (!isResource(path)) {
                return done(Reply.error(HttpResponseStatus.NOT_FOUND, path, "a known path"));
            }
            List<String> allowed = methods(path);
            if (!allowed.contains(method.name())) {
                Reply refusal =
                        Reply.error(
                                HttpResponseStatus.METHOD_NOT_ALLOWED,
                                method.name(),
                                String.join(" or ", allowed));
                return done(refusal.with(HttpHeaderNames.ALLOW, String.join(", ", allowed)));
            }
            if (!needsMesh(path, query.parameters())) {
                return perform(client, method, query, headers, body);
            }
            var caughtUp = mesh.catchUp().toCompletableFuture();
            return caughtUp.thenComposeAsync(
                    warning ->
                            perform(client, method, query, headers, body)
                                    .thenApply(reply -> warning.map(reply::with).orElse(reply)),
                    caughtUp.isDone() ? Runnable::run : WRITER);
        } catch (IllegalArgumentException e) {
            return done(Reply.badRequest(e));
        }
    }

    /// Whether the response depends on other peers' writes, so that the request must wait until
    /// this peer has caught up with them.
    private static boolean needsMesh(String path, Map<String, List<String>> query) {
        return path.startsWith("/api/v1/mappings")
                || path.startsWith("/api/v1/cables")
                || (path.equals("/api/v1/names") && scope(query) == Scope.MESH);
    }

    private CompletionStage<Reply> perform(
            InetAddress client,
            HttpMethod method,
            QueryStringDecoder query,
            HttpHeaders headers,
            String body) {
        String path = query.path();
        try {
            if (method.equals(HttpMethod.GET)) {
                return get(path, query.parameters());
            }
            checkQuery(query.parameters());
            ChangeLog log = ChangeLog.of(() -> "an HTTP client at " + Addresses.text(client));
            return switch (method.name()) {
                case "PUT" -> mappings.put(path, headers, body, log);
                case "DELETE" -> mappings.delete(path, headers, log);
                default -> ruleResource.post(path, body);
            };
        } catch (IllegalArgumentException e) {
            return done(Reply.badRequest(e));
        }
    }

    static boolean takesBody(HttpMethod method) {
        return method.equals(HttpMethod.POST) || method.equals(HttpMethod.PUT);
    }

    private static List<String> methods(String path) {
        if (MappingResource.isResource(path)) {
            return List.of("GET", "PUT", "DELETE");
        }
        return List.of(RuleResource.isResource(path) ? "POST" : "GET");
    }

    private static boolean isResource(String path) {
        return switch (path) {
            case "/livez",
                    "/readyz",
                    "/metrics",
                    "/api/v1/names",
                    "/api/v1/cluster",
                    "/api/v1/peers",
                    "/api/v1/mappings",
                    "/api/v1/cables",
                    "/api/v1/status",
                    "/api/v1/services",
                    EventStreams.PATH ->
                    true;
            default ->
                    RuleResource.isResource(path)
                            || MappingResource.isResource(path)
                            || Dashboard.has(path)
                            || (path.startsWith(NODES) && path.length() > NODES.length());
        };
    }

    /// @throws IllegalArgumentException if the resource does not take this query
    private CompletionStage<Reply> get(String path, Map<String, List<String>> query) {
        if (path.equals("/api/v1/names")) {
            checkQuery(query, "scope", "match");
        } else if (path.equals("/api/v1/cluster")) {
            checkQuery(query, "match");
        } else if (path.equals("/readyz")) {
            checkQuery(query, "mesh");
        } else {
            checkQuery(query);
        }
        if (MappingResource.isResource(path)) {
            return done(mappings.get(path));
        }
        return switch (path) {
            case "/livez" -> done(Reply.ok(out -> MeshJson.flag(out, "live", true)));
            case "/readyz" -> {
                boolean needsMesh = parameter(query, "mesh").map(Api::isSet).orElse(false);
                yield monitoring.isReady().thenApply(isEpmdReady -> ready(isEpmdReady, needsMesh));
            }
            case "/metrics" ->
                    monitoring
                            .metrics()
                            .thenApply(text ->
                                    Reply.of(
                                            HttpResponseStatus.OK,
                                            text.getBytes(UTF_8),
                                            PROMETHEUS_TEXT));
            case "/api/v1/names" -> done(names(mesh.names(scope(query), match(query))));
            case "/api/v1/cluster" -> done(cluster(match(query)));
            case "/api/v1/peers" ->
                    done(Reply.list("peers", mesh.peers(), _ -> true, MeshJson::peer));
            case "/api/v1/mappings" ->
                    done(Reply.list("mappings", mesh.mappings(), _ -> true, MeshJson::mapping));
            case "/api/v1/cables" -> rules.cables().thenApplyAsync(this::cables, WRITER);
            case "/api/v1/services" ->
                    done(
                            Reply.ok(out ->
                                    ServicesJson.write(
                                            out, mesh.history().table(), monitoring.dns())));
            case "/api/v1/status" -> mesh.status().thenApplyAsync(this::status, WRITER);
            default ->
                    path.startsWith(NODES)
                            ? node(path.substring(NODES.length()))
                            : done(Dashboard.reply(path));
        };
    }

    /// The monitoring port serves this too, so the response must not name a host.
    private Reply ready(boolean isEpmdReady, boolean needsMesh) {
        boolean isReady =
                isEpmdReady && (!needsMesh || mesh.readiness(Optional.empty()).isReachable());
        return Reply.of(
                isReady ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                out -> MeshJson.flag(out, "ready", isReady));
    }

    private static boolean isSet(String value) {
        return switch (value) {
            case "", "true" -> true;
            case "false" -> false;
            default ->
                    throw new IllegalArgumentException(
                            "mesh: %s (expected: no value, true or false)".formatted(value));
        };
    }

    private Reply cables(CableList list) {
        List<String> relays = ServicesJson.relays(mesh.history().table());
        List<Status.PeerRef> orphaned =
                Status.orphaned(mesh.peers()).stream()
                        .filter(peer -> relays.contains(peer.id()))
                        .toList();
        return Reply.ok(out -> CableJson.cables(out, list, orphaned));
    }

    private Reply status(Status queried) {
        Readiness own = mesh.readiness(Optional.empty());
        List<PeerEntry> peers = new ArrayList<>();
        mesh.peers().forEachRemaining(peers::add);
        Status status = queried.withUnasked(peers);
        List<Status.PeerRef> orphaned = Status.orphaned(peers.iterator());
        return Reply.ok(out -> StatusJson.write(out, monitoring.meshName(), status, own, orphaned));
    }

    private static Predicate<FullName> match(Map<String, List<String>> query) {
        return Glob.parse(parameter(query, "match").orElse("*"))::matches;
    }

    private Reply cluster(Predicate<FullName> wanted) {
        Iterator<NodeEntry> nodes = mesh.history().table().clusterNodes().iterator();
        return Reply.list("names", nodes, it -> wanted.test(it.node()), MeshJson::node);
    }

    private static Reply names(Iterator<Optional<NodeEntry>> entries) {
        return Reply.list(
                "names",
                entries,
                Optional::isPresent,
                (json, it) -> MeshJson.node(json, it.orElseThrow()));
    }

    private CompletionStage<Reply> node(String node) {
        return mesh.pendingName(node)
                .map(it -> it.thenApplyAsync(_ -> lookup(node), WRITER))
                .orElseGet(() -> done(lookup(node)));
    }

    private Reply lookup(String node) {
        return mesh.lookup(node)
                .map(entry -> Reply.ok(out -> MeshJson.node(out, entry)))
                .orElseGet(() ->
                        Reply.error(HttpResponseStatus.NOT_FOUND, node, "a node of the mesh"));
    }

    private static Scope scope(Map<String, List<String>> query) {
        String text = parameter(query, "scope").orElse("mesh");
        for (Scope scope : Scope.values()) {
            if (scope.name().toLowerCase(Locale.ROOT).equals(text)) {
                return scope;
            }
        }
        throw new IllegalArgumentException("scope: %s (expected: mesh or local)".formatted(text));
    }

    /// @throws IllegalArgumentException if the query has other keys, or one twice
    static void checkQuery(Map<String, List<String>> query, String... keys) {
        query.forEach((key, values) -> {
            if (!List.of(keys).contains(key)) {
                throw new IllegalArgumentException(
                        "query key: %s (expected: %s)"
                                .formatted(
                                        key,
                                        keys.length == 0 ? "none" : String.join(" or ", keys)));
            }
            if (values.size() > 1) {
                throw new IllegalArgumentException(
                        "query key: %s given %d times (expected: once)"
                                .formatted(key, values.size()));
            }
        });
    }

    private static Optional<String> parameter(Map<String, List<String>> query, String key) {
        return query.getOrDefault(key, List.of()).stream().findFirst();
    }

    private static CompletionStage<Reply> done(Reply reply) {
        return CompletableFuture.completedStage(reply);
    }
}

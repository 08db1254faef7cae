package io.epmesh.core.lookup;

import static io.epmesh.names.MeshState.assumed;
import static io.epmesh.names.MeshState.verified;

import io.epmesh.api.config.StaticPort;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// A mesh for tests of lookups. This host is h1 at 10.0.0.1. h2 has a relay, h3 has none, and `far`
/// has no peer. The mesh host is `mesh`.
public abstract class LookupFixture {
    private static final Map<String, InetAddress> ADDRESSES =
            Map.of(
                    "here", InetAddress.ofLiteral("127.0.0.1"),
                    "h1", InetAddress.ofLiteral("10.0.0.1"),
                    "member", InetAddress.ofLiteral("10.0.0.2"),
                    "stranger", InetAddress.ofLiteral("10.0.0.66"),
                    "mesh", InetAddress.ofLiteral("127.77.0.1"),
                    "alias", InetAddress.ofLiteral("127.200.0.1"));

    /// The nodes that are registered with this host's EPMD server.
    protected static final Map<String, Integer> REGISTERED =
            Map.of("a", 9001, "nat", 9011, "deaf", 0);

    protected final MeshState mesh = new MeshState();

    protected LookupFixture() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(4369, "1", "10.0.0.2:4370", List.of("h2"), List.of("10.0.0.2"))
                        .toBuilder().relayPort(4371).build());
        mesh.describe(3, "10.0.0.3", "h3");
        REGISTERED.forEach((name, port) -> mesh.register(1, verified(name + "@h1", port)));
        mesh.register(2, verified("b@h2", 9002));
        mesh.register(2, verified("m@mesh", 9022));
        mesh.register(3, verified("c@h3", 9003));
        mesh.register(3, assumed("tls@h3", 9033));
        mesh.register(3, verified("deaf@h3", 0));
        mesh.register(3, verified("p@pod", 9043));
        mesh.map("own@h1", "10.0.0.1", 8001);
        mesh.map("away@h1", "10.0.0.9", 8002);
        mesh.map("f@far", "10.0.0.9", 8003);
        mesh.map("a@far", "10.0.0.9", 8004);
        mesh.map("named@far", "far.test", 8005);
        NodeMapping override =
                new NodeMapping(
                        FullName.parse("nat@h1"),
                        new MappingValue(Optional.empty(), 8011, true, false),
                        "10.0.0.1",
                        "h1",
                        Optional.empty());
        mesh.put(override.key(), override.encode());
    }

    protected Resolver core() {
        return new Resolver(
                () -> "h1",
                List.of(new StaticPort(Glob.parse("db*"), 8100)),
                List.of("mesh"),
                new ThisHost(
                        mesh.own(1),
                        name ->
                                Optional.ofNullable(REGISTERED.get(name))
                                        .map(port -> MeshState.verified(name + "@h1", port)),
                        local -> Optional.of("far").filter(_ -> local.equals(address("alias"))),
                        it -> it.isLoopbackAddress() || it.equals(address("h1")),
                        _ -> true,
                        address("member")::equals));
    }

    protected static InetAddress address(String name) {
        return Objects.requireNonNull(ADDRESSES.get(name), name);
    }
}

package io.epmesh.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.base.Checkout;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that Kubernetes accepts the manifests, and that a peer accepts the settings in them.
final class KubernetesManifestsTest {
    private static final Path DIRECTORY = Checkout.file("packaging/kubernetes");

    /// Sample values for fields of a pod that are only known when it runs.
    private static final Map<String, String> FIELDS = Map.of("status.podIP", "10.1.2.3");

    private static final HostFacts FACTS =
            new HostFacts(
                    List.of("app-0", "app-0.app.default.svc.cluster.local"),
                    List.of(InetAddress.ofLiteral("10.1.2.3")),
                    Map.of(),
                    Path.of("/state/epmesh"));

    static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(DIRECTORY)) {
            return all.filter(it -> it.toString().endsWith(".yaml")).sorted().toList();
        }
    }

    static List<Path> withPeers() {
        return List.of(DIRECTORY.resolve("daemonset.yaml"), DIRECTORY.resolve("sidecar.yaml"));
    }

    @Test
    void directory_hasManifests() throws IOException {
        assertThat(files()).hasSizeGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("files")
    void manifest_matchesKubernetesSchema(Path file) throws IOException {
        List<JsonObject> objects = Manifests.parse(Files.readString(file));
        objects.forEach(Manifests::check);
        assertThat(objects).isNotEmpty();
    }

    /// Shows that the test above can fail.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                      hostNetwork: true       | hostNetwrok: true            | hostNetwrok
                      maxUnavailable: 1       | maxMissing: 1                | maxMissing
                      port: metrics, path     | port: metrics, paths         | paths
                      terminationGracePeriodSeconds: 15 | terminationGracePeriodSeconds: soon | soon
                      memory: 128Mi           | memory: 128Mx                | suffix
                      {drop: [ALL]}           | {drop: ALL}                  | drop
                    selector:               | xselector:                   | selector
                      kind: DaemonSet         | kind: DemonSet               | DemonSet
                    """)
    void brokenManifest_isRefusedWithWhatIsWrong(String right, String wrong, String named)
            throws IOException {
        String text = Files.readString(DIRECTORY.resolve("daemonset.yaml"));
        assertThat(text).contains(right);
        List<JsonObject> objects = Manifests.parse(text.replace(right, wrong));
        assertThatThrownBy(() -> objects.forEach(Manifests::check)).hasMessageContaining(named);
    }

    @ParameterizedTest
    @MethodSource("withPeers")
    void peer_acceptsItsSettings(Path file) throws Exception {
        JsonObject peer = peer(file);
        Map<String, String> environment = environment(peer);
        Configuration configuration =
                Configuration.of(Sources.read(Map.of(), Optional.empty(), environment), FACTS);

        Map<String, Integer> ports =
                Manifests.at(peer, "ports")
                        .map(JsonElement::getAsJsonObject)
                        .collect(
                                Collectors.toMap(
                                        it -> it.get("name").getAsString(),
                                        it -> it.get("containerPort").getAsInt()));
        assertThat(ports)
                .containsEntry("epmd", configuration.epmd().port())
                .containsEntry("gossip", configuration.gossip().port())
                .containsEntry("metrics", configuration.metrics().orElseThrow().getPort());
        assertThat(mounts(peer))
                .containsExactlyInAnyOrder(
                        configuration.dataDir(),
                        configuration.gossip().keyFile().orElseThrow().getParent());
        assertThat(configuration.gossip().insecure()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("withPeers")
    void joinService_publishesPodsThatAreNotReady(Path file) throws Exception {
        String join = environment(peer(file)).get(ConfigurationKey.JOIN.variable());
        JsonObject service = named(file, "Service");
        assertThat(join).isEqualTo("dns:" + text(service, "metadata.name"));
        assertThat(text(service, "spec.clusterIP")).isEqualTo("None");
        assertThat(text(service, "spec.publishNotReadyAddresses")).isEqualTo("true");
        assertThat(Manifests.at(service, "spec.selector"))
                .containsExactlyElementsOf(
                        Manifests.at(workload(file), "spec.template.metadata.labels").toList())
                .containsExactlyElementsOf(
                        Manifests.at(workload(file), "spec.selector.matchLabels").toList());
    }

    /// Checks references between objects. The Kubernetes server validates these, but the client's
    /// models do not.
    @ParameterizedTest
    @MethodSource("withPeers")
    void references_nameExistingObjects(Path file) throws Exception {
        JsonObject pod = pod(file);
        assertThat(containers(pod).flatMap(it -> Manifests.at(it, "volumeMounts.name")))
                .isSubsetOf(Manifests.at(pod, "volumes.name").toList());
        JsonObject peer = peer(file);
        assertThat(
                        Stream.of("startupProbe", "readinessProbe", "livenessProbe")
                                .flatMap(it -> Manifests.at(peer, it + ".httpGet.port")))
                .isSubsetOf(Manifests.at(peer, "ports.name").toList());
        String guide = Files.readString(Checkout.file("docs/reference/http.md"));
        Stream.of("startupProbe", "readinessProbe", "livenessProbe")
                .flatMap(it -> Manifests.at(peer, it + ".httpGet.path"))
                .forEach(it -> assertThat(guide).contains("| `" + it.getAsString() + "` |"));
        assertThat(Manifests.at(named(file, "Service"), "spec.ports.targetPort"))
                .isSubsetOf(Manifests.at(peer, "ports.name").toList());
    }

    @ParameterizedTest
    @MethodSource("withPeers")
    void peer_hasNoMoreRightsThanItNeeds(Path file) throws Exception {
        assertThat(text(pod(file), "securityContext.runAsNonRoot")).isEqualTo("true");
        JsonObject peer = peer(file);
        assertThat(text(peer, "securityContext.allowPrivilegeEscalation")).isEqualTo("false");
        assertThat(text(peer, "securityContext.readOnlyRootFilesystem")).isEqualTo("true");
        assertThat(text(peer, "securityContext.capabilities.drop")).isEqualTo("ALL");
        assertThat(Manifests.at(peer, "securityContext.capabilities.add")).isEmpty();
    }

    /// The kubelet runs the hooks of all containers at once, but signals a sidecar last.
    @Test
    void sidecar_leavesOnItsSignal_notInAHook() throws Exception {
        JsonObject peer = peer(DIRECTORY.resolve("sidecar.yaml"));
        assertThat(Manifests.at(peer, "lifecycle.preStop")).isEmpty();
        assertThat(environment(peer)).containsEntry("EPMESH_LEAVE_ON_STOP", "true");
    }

    /// A sidecar that is not ready takes the application out of its services.
    @Test
    void sidecar_hasNoReadinessProbe() throws Exception {
        JsonObject peer = peer(DIRECTORY.resolve("sidecar.yaml"));
        assertThat(Manifests.at(peer, "readinessProbe")).isEmpty();
    }

    private static JsonObject named(Path file, String kind) throws IOException {
        return Manifests.parse(Files.readString(file)).stream()
                .filter(it -> kind.equals(text(it, "kind")))
                .findAny()
                .orElseThrow();
    }

    private static JsonObject workload(Path file) throws IOException {
        return Manifests.parse(Files.readString(file)).stream()
                .filter(it -> Manifests.at(it, "spec.template.spec").findAny().isPresent())
                .findAny()
                .orElseThrow();
    }

    private static JsonObject pod(Path file) throws IOException {
        return Manifests.at(workload(file), "spec.template.spec")
                .findAny()
                .orElseThrow()
                .getAsJsonObject();
    }

    private static Stream<JsonObject> containers(JsonObject pod) {
        return Stream.concat(Manifests.at(pod, "initContainers"), Manifests.at(pod, "containers"))
                .map(JsonElement::getAsJsonObject);
    }

    private static JsonObject peer(Path file) throws IOException {
        return containers(pod(file))
                .filter(it -> "epmesh".equals(text(it, "name")))
                .findAny()
                .orElseThrow();
    }

    private static Map<String, String> environment(JsonObject container) {
        Map<String, String> values = new HashMap<>();
        Manifests.at(container, "env")
                .map(JsonElement::getAsJsonObject)
                .forEach(it ->
                        values.put(
                                text(it, "name"),
                                it.has("value")
                                        ? text(it, "value")
                                                .replace(
                                                        "$(POD_IP)",
                                                        values.getOrDefault("POD_IP", ""))
                                        : FIELDS.get(text(it, "valueFrom.fieldRef.fieldPath"))));
        return values;
    }

    private static List<Path> mounts(JsonObject container) {
        return Manifests.at(container, "volumeMounts.mountPath")
                .map(it -> Path.of(it.getAsString()))
                .toList();
    }

    private static String text(JsonObject start, String path) {
        return Manifests.at(start, path).findAny().orElseThrow().getAsString();
    }
}

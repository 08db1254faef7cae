package io.epmesh.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Renders the chart with Helm.
final class HelmChartTest {
    private static final Path HELM = Path.of("../target/otp/helm/bin/helm");
    private static final Path PACKAGING = Path.of("../packaging");

    @Test
    void plainManifest_isMadeFromTheChart() throws Exception {
        assertThat(Files.readString(PACKAGING.resolve("kubernetes/daemonset.yaml")))
                .as("made by packaging/helm/manifest")
                .endsWith(render("", 0));
    }

    @Test
    void values_reachTheirObjects() throws Exception {
        String values =
                """
                image: {repository: ours, tag: 20261225}
                key: {secretName: keys, file: k.pem}
                config: {epmd-port: 14369, http: off, takeover: false, join: [a, b],
                  mesh-name: 'x"}'}
                tolerations: [{operator: Exists}]
                podMonitor: {enabled: true, labels: {release: ours}}
                prometheusRule: {enabled: true}
                """;
        List<JsonObject> objects = Manifests.parse(render(values, 0));
        objects.subList(0, 2).forEach(Manifests::check);

        String pod = "spec.template.spec.";
        assertThat(texts(objects, pod + "containers.image")).containsExactly("ours:20261225");
        assertThat(texts(objects, pod + "containers.env.value"))
                .contains("/etc/epmesh/k.pem", "14369", "off", "false", "a,b", "x\"}");
        assertThat(texts(objects, pod + "containers.ports.containerPort")).contains("14369");
        assertThat(texts(objects, pod + "volumes.secret.secretName")).containsExactly("keys");
        assertThat(texts(objects, pod + "tolerations.operator")).containsExactly("Exists");
        assertThat(texts(objects, "metadata.labels.release")).containsExactly("ours");
        assertThat(texts(objects, "spec.podMetricsEndpoints.port")).containsExactly("metrics");
        assertThat(texts(objects, "spec.groups.rules.alert")).contains("EpmeshPartitioned");
    }

    @ParameterizedTest
    @CsvSource({
        "toleration: [], toleration",
        "config: {registerAllow: x}, registerAllow",
        "config: {metrics: off}, which the probes use"
    })
    void wrongValue_isNamed(String values, String message) throws Exception {
        assertThat(render(values, 1)).contains(message);
    }

    private static Stream<String> texts(List<JsonObject> objects, String path) {
        return objects.stream().flatMap(it -> Manifests.at(it, path)).map(JsonElement::getAsString);
    }

    private static String render(String values, int exitCode) throws Exception {
        assumeTrue(
                Files.isExecutable(HELM), "needs Helm, which bin/verify fetches with micromamba");
        String chart = PACKAGING.resolve("helm/epmesh").toString();
        Process helm =
                new ProcessBuilder(HELM.toString(), "template", "epmesh", chart, "--values", "-")
                        .redirectErrorStream(true)
                        .start();
        try (OutputStream in = helm.getOutputStream()) {
            in.write(values.getBytes(UTF_8));
        }
        String output = new String(helm.getInputStream().readAllBytes(), UTF_8);
        assertThat(helm.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}

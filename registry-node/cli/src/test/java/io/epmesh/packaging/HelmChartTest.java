package io.epmesh.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.epmesh.base.Checkout;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Renders the chart with Helm.
@Tag("integration")
final class HelmChartTest {
    private static final Path HELM = Checkout.file("target/otp/helm/bin/helm");
    private static final Path PACKAGING = Checkout.file("packaging");
    private static final Path CHART = PACKAGING.resolve("helm/epmesh");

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

    @ParameterizedTest
    @CsvSource({
        "shop, '', shop-epmesh",
        "shop, 'epmesh: {enabled: true, fullnameOverride: shop}', shop",
        "epmesh, '', epmesh"
    })
    void subchart_byDefault_doesNotTakeTheApplicationsName(
            String release, String values, String name, @TempDir Path parent) throws Exception {
        Files.writeString(
                parent.resolve("Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}");
        Path charts = Files.createDirectory(parent.resolve("charts"));
        Files.createSymbolicLink(charts.resolve("epmesh"), CHART.toRealPath());
        String output = helm(values, 0, release, parent.toString());
        List<JsonObject> objects = Manifests.parse(output.substring(output.indexOf("---")));

        assertThat(texts(objects, "metadata.name")).containsExactly(name, name);
        assertThat(objects.stream().flatMap(it -> Manifests.at(it, "spec.selector")))
                .allMatch(it -> it.toString().contains("name\":\"" + name + "\""));
        assertThat(texts(objects, "spec.template.spec.containers.env.value"))
                .contains("dns:" + name);
    }

    @Test
    void notEnabled_rendersNothing() throws Exception {
        String values =
                """
                enabled: false
                priorityQuota: true
                podMonitor: {enabled: true}
                prometheusRule: {enabled: true}
                """;
        assertThat(render(values, 0)).isBlank();
    }

    @ParameterizedTest
    @CsvSource({
        "v1.33.5-gke.1, shop, '', true",
        "v1.33.5-gke.1, kube-system, '', false",
        "v1.33.5-gke.1, shop, 'priorityQuota: false', false",
        "v1.33.5, shop, 'priorityQuota: true', true"
    })
    void priorityClass_getsAQuotaWhereItNeedsOne(
            String version, String namespace, String values, boolean hasQuota) throws Exception {
        String chart = CHART.toString();
        String output = helm(values, 0, "x", chart, "--kube-version", version, "-n", namespace);
        String[] classes = hasQuota ? new String[] {"system-node-critical"} : new String[0];
        assertThat(texts(Manifests.parse(output), "spec.scopeSelector.matchExpressions.values"))
                .containsExactly(classes);
    }

    private static Stream<String> texts(List<JsonObject> objects, String path) {
        return objects.stream().flatMap(it -> Manifests.at(it, path)).map(JsonElement::getAsString);
    }

    private static String render(String values, int exitCode) throws Exception {
        return helm(values, exitCode, "epmesh", CHART.toString());
    }

    private static String helm(String values, int exitCode, String... arguments) throws Exception {
        assumeTrue(Files.isExecutable(HELM), "needs Helm, which bin/verify --all fetches");
        List<String> command = new ArrayList<>(List.of(HELM.toString(), "template", "--values=-"));
        command.addAll(List.of(arguments));
        Process helm = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (OutputStream in = helm.getOutputStream()) {
            in.write(values.getBytes(UTF_8));
        }
        String output = new String(helm.getInputStream().readAllBytes(), UTF_8);
        assertThat(helm.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}

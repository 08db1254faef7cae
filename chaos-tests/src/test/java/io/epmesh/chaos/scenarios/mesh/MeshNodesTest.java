package io.epmesh.chaos.scenarios.mesh;

import static io.epmesh.chaos.hosts.Mesh.PROMPT;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Timing.promised;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.SharedMesh;
import io.epmesh.chaos.hosts.Timed;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Stock nodes on three hosts, three of them with one short name, and a mapping.
final class MeshNodesTest {
    @RegisterExtension static final SharedMesh SHARED = new SharedMesh(3);

    private static Mesh mesh() {
        return SHARED.get();
    }

    @Test
    @Timed
    void nodes_onThreeHosts_areFoundEverywhere() throws Exception {
        List<ErlangNode> nodes = startNodes();

        for (ErlangNode from : nodes) {
            for (ErlangNode to : nodes) {
                assertThat(from.reaches(to.fullName()))
                        .as("%s pings %s", from.fullName(), to.fullName())
                        .isTrue();
            }
        }
        for (ErlangNode node : nodes) {
            promised(PROMPT)
                    .untilAsserted(
                            () -> mesh().checkLookup(node.fullName(), OptionalInt.of(node.port())));
        }
        for (Host host : mesh().hosts().all()) {
            Finished names = host.epmesh("names", "--format", "json").orFail();
            assertThat(names.json().findParents("node"))
                    .as("names on %s", host)
                    .extracting(name -> name.path("node").asString())
                    .containsExactlyInAnyOrder("rabbit@h1", "rabbit@h2", "rabbit@h3", "a@h1");
        }
        assertThat(mesh().host(1).epmdOf("h2").names()).containsExactly("name rabbit at port 9102");
    }

    @Test
    void lookup_epmdPortBlockedBetweenHosts_answersTheNodesOwnPort() throws Exception {
        List<ErlangNode> nodes = startNodes();
        mesh().hosts().all().forEach(host -> host.dropPort(4369));

        for (ErlangNode node : nodes) {
            eventually()
                    .untilAsserted(
                            () -> mesh().checkLookup(node.fullName(), OptionalInt.of(node.port())));
        }
        for (int number = 1; number <= 3; number++) {
            Host host = mesh().host(number);
            ErlangNode node = nodes.get(number % 3); // of the next host
            Finished lookup = host.epmesh("lookup", node.fullName(), "--format", "json").orFail();
            assertThat(lookup.json().findParents("port"))
                    .as("%s on %s", lookup, host)
                    .singleElement()
                    .satisfies(answer ->
                            assertThat(answer.path("port").asString()).isEqualTo("" + node.port()));
        }
    }

    @Test
    @Timed
    void kill_ofANode_takesItsNameOffAllHosts() throws Exception {
        List<ErlangNode> nodes = startNodes();
        ErlangNode victim = nodes.get(1);
        for (ErlangNode node : nodes) {
            eventually()
                    .untilAsserted(
                            () -> mesh().checkLookup(node.fullName(), OptionalInt.of(node.port())));
        }

        victim.kill();

        promised(PROMPT).untilAsserted(() -> mesh().checkLookup("rabbit@h2", OptionalInt.empty()));
        mesh().checkLookup("rabbit@h1", OptionalInt.of(9101));
        mesh().checkLookup("rabbit@h3", OptionalInt.of(9103));
    }

    @Test
    @Timed
    void addNode_onOneHost_isAnsweredOnAllUntilItIsRemoved() {
        String node = "mapped@elsewhere";
        mesh().host(1).epmesh("add-node", node, "10.0.0.9:8001").orFail();

        promised(PROMPT).untilAsserted(() -> mesh().checkLookup(node, OptionalInt.of(8001)));
        for (Host host : mesh().hosts().all()) {
            Finished lookup = host.epmesh("lookup", node, "--format", "json").orFail();
            assertThat(lookup.json().findParents("address"))
                    .as("%s on %s", lookup, host)
                    .singleElement()
                    .satisfies(answer ->
                            assertThat(answer.path("address").asString()).isEqualTo("10.0.0.9"));
        }

        mesh().host(3).epmesh("remove-node", node).orFail();

        promised(PROMPT).untilAsserted(() -> mesh().checkLookup(node, OptionalInt.empty()));
    }

    private List<ErlangNode> startNodes() throws Exception {
        return List.of(
                mesh().startNode(1, "rabbit", 9101),
                mesh().startNode(2, "rabbit", 9102),
                mesh().startNode(3, "rabbit", 9103),
                mesh().startNode(1, "a", 9104));
    }
}

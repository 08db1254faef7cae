package io.epmesh.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.node.local.HostAliases;
import io.epmesh.node.lookup.HostNodes;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.MeshState;
import io.epmesh.node.naming.NameTable;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// What the hosts file of h1 has. The system resolves nothing, but has all reverse names, unless a
/// test says otherwise.
class HostsSelectionTest {
    private final MeshState mesh = new MeshState();
    private final HostAliases aliases = new HostAliases();
    private final Set<String> resolved = new HashSet<>();
    private final Set<HostCheck> asked = new HashSet<>();
    private boolean hasAnswered = true;
    private boolean hasReverseNames = true;
    private boolean hasEpmd;
    private Predicate<InetAddress> isAbsent = _ -> false;
    private HostsFile file = HostsFile.EMPTY;

    HostsSelectionTest() {
        mesh.describe(1, "10.0.0.1", "h1", "h1.corp.test", "10.0.0.1");
        mesh.describe(2, "10.0.0.2", "h2", "h2.corp.test", "10.0.0.2", "10.1.0.2");
    }

    @Test
    void hostThatTheSystemLacks_hasAllItsNames_butThisHostHasNone() {
        mesh.register(1, MeshState.verified("a@h1", 1));
        assertThat(lines()).containsExactly("10.0.0.2 h2", "10.0.0.2 h2.corp.test");
    }

    @Test
    void nameThatNodesUse_isTheReverseName() {
        mesh.register(2, MeshState.verified("rabbit@h2.corp.test", 1));
        assertThat(lines()).containsExactly("10.0.0.2 h2.corp.test", "10.0.0.2 h2");
    }

    @Test
    void hostThatTheSystemKnows_hasNoLine_untilANodeUsesAnotherName() {
        resolved.add("h2");
        mesh.register(2, MeshState.verified("b@h2", 1));
        assertThat(lines()).isEmpty();
        mesh.register(2, MeshState.verified("c@second", 2));
        assertThat(lines()).containsExactly("10.0.0.2 h2.hosts.epmesh.internal", "10.0.0.2 second");
    }

    @Test
    void addressWithoutAReverseName_getsOne_withoutItsHostBeingListed() {
        resolved.add("h2");
        hasReverseNames = false;
        assertThat(lines())
                .containsExactly(
                        "10.0.0.1 h1.hosts.epmesh.internal", "10.0.0.2 h2.hosts.epmesh.internal");
    }

    @Test
    void newName_waitsForTheSystem_andAListedOneStays() {
        hasAnswered = false;
        assertThat(lines()).isEmpty();
        assertThat(select().arePeersPending()).isTrue();
        assertThat(asked).contains(new HostCheck.Resolves("h2.corp.test"));
        hasAnswered = true;
        List<String> complete = lines();
        hasAnswered = false;
        assertThat(lines()).isNotEmpty().isEqualTo(complete);
    }

    @Test
    void twoMachinesWithOneName_theOneWithTheNodeIsListed() {
        mesh.describe(3, "10.0.0.3", "h2");
        mesh.register(3, MeshState.verified("b@h2", 1));
        assertThat(lines()).contains("10.0.0.3 h2").doesNotContain("10.0.0.2 h2");
    }

    @Test
    void namesThatAreNoHostNames_areLeftOut() {
        resolved.add("h2");
        List<String> hosts = List.of("app-1..svc", "0x7f", "10", "LOCALHOST", "a#b", "é", "x.");
        hosts.forEach(host -> mesh.map("n@" + host, "10.0.0.9", 1));
        assertThat(lines()).isEmpty();
    }

    @Test
    void peerOnLoopback_leavesLocalhostItsAddress() {
        resolved.add("h2");
        mesh.describe(3, "127.0.0.1", "next");
        assertThat(lines()).containsExactly("127.0.0.1 localhost", "127.0.0.1 next");
    }

    @Test
    void mappedHost_leadsToItsEpmd_orToAnAlias() {
        mesh.map("c@H3", "10.0.0.3", 9100);
        InetAddress alias = select().file().addresses("h3").getFirst();
        assertThat(aliases.hostAt(alias)).contains("H3");
        hasEpmd = true;
        assertThat(lines()).contains("10.0.0.3 H3");
    }

    @Test
    void restart_keepsTheFile_untilThePeerKnowsBetter() {
        mesh.describe(3, "10.0.0.3", "h3");
        mesh.map("c@h4", "10.0.0.4", 9100);
        String text = select().file().text();
        mesh.drop(2);
        mesh.drop(3);
        file = HostsFile.parse(text + "damaged\n10.0.0.9 a b\n");
        hasAnswered = false;
        isAbsent = _ -> true;
        assertThat(select().file().text()).isEqualTo(text);
        hasAnswered = true;
        isAbsent = InetAddress.ofLiteral("10.0.0.3")::equals;
        assertThat(select().file().hosts()).containsOnlyKeys("h3", "h4");
    }

    @Test
    void moreHostsThanRoom_peersComeFirst_andTheRestIsNotChecked() {
        for (int i = 0; i < HostsSelection.MAX_HOSTS + 10; i++) {
            mesh.map("n@a" + i, "10.2.0.1", 1);
        }
        HostsSelection.Result result = select();
        assertThat(result.file().hosts()).hasSize(HostsSelection.MAX_HOSTS).containsKey("h2");
        assertThat(result.omitted()).isEqualTo(12);
        assertThat(asked.stream().filter(HostCheck.Resolves.class::isInstance).count())
                .isEqualTo(HostsSelection.MAX_HOSTS);
    }

    private List<String> lines() {
        return select().file().text().lines().skip(1).toList();
    }

    private HostsSelection.Result select() {
        NameTable table = mesh.table(1);
        Map<String, HostNodes> nodes = new HashMap<>();
        table.names().stream()
                .map(FullName::host)
                .forEach(host -> nodes.put(host, HostNodes.of(table.winnersOf(host))));
        HostsSelection.Input input = new HostsSelection.Input(table, nodes, isAbsent, Set.of("h1"));
        HostsSelection.Result result =
                new HostsSelection(input, file, this::check, new MappedHosts(aliases, 1)).select();
        file = result.file();
        return result;
    }

    private Optional<Boolean> check(HostCheck check) {
        asked.add(check);
        boolean result =
                switch (check) {
                    case HostCheck.Resolves(String name) -> resolved.contains(name);
                    case HostCheck.HasReverseName _ -> hasReverseNames;
                    case HostCheck.HasEpmd _ -> hasEpmd;
                };
        return Optional.of(result).filter(_ -> hasAnswered);
    }
}

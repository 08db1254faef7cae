package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.dns.hosts.BackgroundChecks.Result;
import io.epmesh.api.config.HostAliases;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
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
    private final Map<String, Result> system = new HashMap<>();
    private final Set<ResolverCheck> asked = new HashSet<>();
    private boolean hasAnswered = true;
    private boolean hasReverseNames = true;
    private boolean hasEpmd;
    private Predicate<InetAddress> isAbsent = _ -> false;
    private Set<String> absentNames = Set.of();
    private Result otherNames = Result.NO;
    private ResolvConf conf = ResolvConf.parse(List.of("nameserver 10.0.0.53", "search corp.test"));
    private HostsFile file = HostsFile.EMPTY;
    private HostsFile resolved = HostsFile.EMPTY;

    HostsSelectionTest() {
        mesh.describe(1, "10.0.0.1", "h1", "h1.corp.test", "10.0.0.1");
        mesh.describe(2, "10.0.0.2", "h2", "h2.corp.test", "10.0.0.2", "10.1.0.2");
    }

    @Test
    void unresolvedHosts_remoteIsListedWithAllNames_localIsNot() {
        mesh.register(1, MeshState.verified("a@h1", 1));
        assertThat(lines()).containsExactly("10.0.0.2 h2", "10.0.0.2 h2.corp.test");
    }

    @Test
    void ownAliases_areListedBeforeANodeUsesThem_unlessTheSystemKnowsThem() {
        resolve("h2", "10.0.0.2");
        resolve("known", "10.0.0.7");
        mesh.describe(1, "10.0.0.1", "h1", "h1.corp.test", "old", "h1.old.test", "known");
        assertThat(lines())
                .containsExactly(
                        "10.0.0.1 h1.hosts.epmesh.internal",
                        "10.0.0.1 h1.old.test",
                        "10.0.0.1 old");
    }

    @Test
    void nameThatNodesUse_isTheReverseName() {
        mesh.register(2, MeshState.verified("rabbit@h2.corp.test", 1));
        assertThat(lines()).containsExactly("10.0.0.2 h2.corp.test", "10.0.0.2 h2");
    }

    @Test
    void hostThatTheSystemKnows_hasNoLine_untilANodeUsesAnotherName() {
        resolve("h2", "10.0.0.2");
        mesh.register(2, MeshState.verified("b@h2", 1));
        assertThat(lines()).isEmpty();
        mesh.register(2, MeshState.verified("c@second", 2));
        assertThat(lines()).containsExactly("10.0.0.2 h2.hosts.epmesh.internal", "10.0.0.2 second");
    }

    @Test
    void addressWithoutAReverseName_getsOne_withoutItsHostBeingListed() {
        resolve("h2", "10.0.0.2");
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
        assertThat(asked).contains(new ResolverCheck.Resolves("h2.corp.test"));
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
        resolve("h2", "10.0.0.2");
        List<String> hosts = List.of("app-1..svc", "0x7f", "10", "LOCALHOST", "a#b", "é", "x.");
        hosts.forEach(host -> mesh.map("n@" + host, "10.0.0.9", 1));
        assertThat(lines()).isEmpty();
    }

    @Test
    void peerOnLoopback_reverseNameStaysLocalhost() {
        resolve("h2", "10.0.0.2");
        mesh.describe(3, "127.0.0.1", "next");
        assertThat(lines()).containsExactly("127.0.0.1 localhost", "127.0.0.1 next");
    }

    @Test
    void mappedHost_leadsToItsEpmd_orToAnAlias() {
        mesh.map("c@H3", "10.0.0.3", 9100);
        InetAddress alias = select().forwardFile().addresses("h3").getFirst();
        assertThat(aliases.hostAt(alias)).contains("H3");
        hasEpmd = true;
        assertThat(lines()).contains("10.0.0.3 H3");
    }

    @Test
    void restart_keepsSavedHostsWhileTheirPeersAreAbsent() {
        mesh.describe(3, "10.0.0.3", "h3");
        mesh.map("c@h4", "10.0.0.4", 9100);
        String text = select().forwardFile().text();
        mesh.drop(2);
        mesh.drop(3);
        file = HostsFile.parse(text + "damaged\n10.0.0.9 a b\n");
        hasAnswered = false;
        isAbsent = _ -> true;
        assertThat(select().forwardFile().text()).isEqualTo(text);
        hasAnswered = true;
        isAbsent = InetAddress.ofLiteral("10.0.0.3")::equals;
        assertThat(select().forwardFile().hosts()).containsOnlyKeys("h3", "h4");
    }

    @Test
    void moreHostsThanRoom_peersComeFirst_andTheRestIsNotChecked() {
        for (int i = 0; i < HostsSelection.MAX_HOSTS + 10; i++) {
            mesh.map("n@a" + i, "10.2.0.1", 1);
        }
        HostsSelection.Result result = select();
        assertThat(result.forwardFile().hosts())
                .hasSize(HostsSelection.MAX_HOSTS)
                .containsKey("h2");
        assertThat(result.omitted()).isEqualTo(12);
        assertThat(asked.stream().filter(ResolverCheck.Resolves.class::isInstance).count())
                .isEqualTo(HostsSelection.MAX_HOSTS);
    }

    @Test
    void nodeOnAnotherHost_takesNeitherAPeersNameNorAMappedOne() {
        hasEpmd = true;
        mesh.map("db@legacy", "10.0.0.9", 9100);
        List<String> before = lines();
        for (String node : List.of("y@h2", "z@H2", "db@legacy", "r@h2.hosts.epmesh.internal")) {
            mesh.register(1, MeshState.verified(node, 1));
        }
        for (int i = 0; i < HostNodes.SAMPLE; i++) {
            mesh.register(1, MeshState.verified("a" + i + "@legacy", 1));
        }
        assertThat(lines()).contains("10.0.0.2 h2", "10.0.0.9 legacy").isEqualTo(before);
    }

    @Test
    void peerKnownBeforeRestart_keepsItsHostName() {
        List<String> before = lines();
        mesh.drop(2);
        isAbsent = InetAddress.ofLiteral("10.0.0.2")::equals;
        absentNames = Set.of("h2", "h2.corp.test");
        mesh.register(1, MeshState.verified("y@h2", 1));
        assertThat(lines()).isEqualTo(before);
    }

    @Test
    void outage_listsANameOfTheSystem_onlyAtTheSystemsAddress() {
        resolve("h2", "10.0.0.2");
        resolve("db", "10.9.9.9");
        resolve("mapped.corp.test", "10.9.9.8");
        mesh.register(1, MeshState.verified("x@db", 1));
        mesh.map("m@mapped.corp.test", "10.0.0.8", 1);
        assertThat(lines()).isEmpty();
        system.replaceAll((_, _) -> Result.FAILED);
        assertThat(lines()).containsExactly("10.0.0.2 h2");
        hasAnswered = false; // as after a restart
        assertThat(lines()).containsExactly("10.0.0.2 h2");
    }

    @Test
    void outage_nameLeavesTheMeshAndReturns_isNotMoved() {
        resolve("db.corp.test", "10.9.9.9");
        mesh.map("m@db.corp.test", "10.0.0.8", 1);
        assertThat(lines()).noneMatch(it -> it.contains("db"));
        system.replaceAll((_, _) -> Result.FAILED);
        mesh.unmap("m@db.corp.test");
        var _ = lines();
        mesh.map("m@db.corp.test", "10.0.0.8", 1);
        assertThat(lines()).noneMatch(it -> it.contains("db"));
    }

    @Test
    void dnsOutage_keepsListedNodeHosts_andAddsNoNewOnes() {
        mesh.register(1, MeshState.verified("p@pod.corp.test", 1));
        List<String> before = lines();
        otherNames = Result.FAILED;
        mesh.register(1, MeshState.verified("x@db.corp.test", 2));
        mesh.register(1, MeshState.verified("y@db", 3));
        assertThat(lines()).contains("10.0.0.1 pod.corp.test").isEqualTo(before);
        assertThat(select().pending()).isEmpty();
    }

    @Test
    void failedLookup_nameCannotExistInDns_isListed() {
        otherNames = Result.FAILED;
        mesh.register(1, MeshState.verified("p@pod", 1));
        mesh.register(1, MeshState.verified("q@pod.other.test", 2));
        system.put("pod.corp.test.", Result.NO);
        assertThat(lines()).contains("10.0.0.1 pod").doesNotContain("10.0.0.1 pod.other.test");
        conf = ResolvConf.parse(List.of());
        assertThat(lines()).contains("10.0.0.1 pod.other.test");
    }

    @Test
    void addressFamilyThatTheSystemLacks_comesFromPeersAndMappings_notFromNodes() {
        mesh.describe(3, "fd00:0:0:0:0:0:0:3", "h3");
        mesh.map("m@mapped", "10.0.0.8", 1);
        mesh.register(1, MeshState.verified("x@db", 1));
        List.of("h2", "mapped", "db").forEach(name -> resolve(name, "fd00::9"));
        resolve("h3", "10.0.0.3");
        assertThat(lines()).containsExactly("10.0.0.2 h2", "fd00::3 h3", "10.0.0.8 mapped");
    }

    @Test
    void tooManyNamesAtOneAddress_excessGetsAliases_exceptPeers() {
        for (int i = 0; i < 500; i++) {
            mesh.register(1, MeshState.verified("n%d@pod-%021d.test".formatted(i, i), 1));
        }
        HostsFile selected = select().forwardFile();
        assertThat(selected.hosts()).hasSize(502);
        assertThat(select().omitted()).isEqualTo(502 - select().plainFile().hosts().size());
        assertThat(lines()).contains("10.0.0.2 h2", "10.0.0.2 h2.corp.test");
        assertThat(lines()).filteredOn(it -> it.startsWith("10.0.0.1 ")).hasSize(183);
        String last = "pod-%021d.test".formatted(499);
        assertThat(aliases.hostAt(selected.addresses(last).getFirst())).contains(last);
    }

    @Test
    void plainFile_hasAMappedHostsAddressOrNothing_butNeverItsAlias() {
        mesh.map("c@h3", "10.0.0.3", 9100);
        mesh.map("a@two", "10.0.0.4", 9100);
        mesh.map("b@two", "10.0.0.5", 9100);
        mesh.map("c@tunnel", "127.0.0.1", 9100);
        mesh.map("c@published", "10.0.0.1", 9100);

        assertThat(select().plainFile().text().lines().skip(1))
                .containsExactly("10.0.0.2 h2", "10.0.0.3 h3", "10.0.0.2 h2.corp.test");
    }

    @Test
    void lookup_hasTheSystemsLastAnswer_andNoneWhileTheSystemIsAsked() {
        hasAnswered = false;
        assertThat(select().lookup("h2").addresses()).isEmpty();
        hasAnswered = true;
        assertThat(select().lookup("h2").addresses()).hasValue(List.of());
        resolve("h2", "10.1.0.2");
        assertThat(select().lookup("H2").addresses())
                .hasValue(List.of(InetAddress.ofLiteral("10.1.0.2")));
        system.put("h2", Result.FAILED);
        assertThat(select().lookup("h2").addresses())
                .hasValue(List.of(InetAddress.ofLiteral("10.1.0.2")));
    }

    @Test
    void lookup_countsARefusalAsAnAnswer_butNotSilence() {
        system.put("h2", Result.SILENT);
        assertThat(select().lookup("h2").addresses()).isEmpty();
        system.put("h2", Result.FAILED);
        assertThat(select().lookup("h2").addresses()).hasValue(List.of());
    }

    @Test
    void name_keepsItsNetwork_untilItChoosesAnother_orTheHostLosesIt() {
        List<InetAddress> vpn = List.of(InetAddress.ofLiteral("10.1.0.2"));
        PeerDescription inLan = mesh.table(1).description(MeshState.id(2)).orElseThrow();
        PeerDescription inBoth = inLan.toBuilder().otherAddresses(List.of("10.1.0.2")).build();
        mesh.describe(2, inBoth);
        resolve("h2", "10.1.0.2");
        var _ = select();

        resolve("h2", "192.0.2.1");
        assertThat(select().lookup("h2").addresses()).hasValue(vpn);
        system.put("h2", Result.NO);
        assertThat(select().lookup("h2").addresses()).hasValue(vpn);
        assertThat(lines()).contains("10.1.0.2 h2").doesNotContain("10.0.0.2 h2");

        resolve("h2", "10.0.0.2");
        assertThat(select().lookup("h2").addresses())
                .hasValue(List.of(InetAddress.ofLiteral("10.0.0.2")));

        resolve("h2", "10.1.0.2");
        var _ = select();
        system.put("h2", Result.NO);
        mesh.describe(2, "10.0.0.2", "h2");
        assertThat(select().lookup("h2").addresses()).hasValue(List.of());
    }

    private void resolve(String name, String address) {
        system.put(name, Result.of(List.of(InetAddress.ofLiteral(address))));
    }

    private List<String> lines() {
        return select().forwardFile().text().lines().skip(1).toList();
    }

    private HostsSelection.Result select() {
        NameTable table = mesh.table(1);
        Map<String, HostNodes> nodes = new HashMap<>();
        table.names().stream()
                .map(FullName::host)
                .forEach(host -> nodes.put(host, HostNodes.of(table, host)));
        HostsSelection.Input input =
                new HostsSelection.Input(
                        table,
                        nodes,
                        isAbsent,
                        absentNames,
                        Set.of("h1"),
                        Set.of("old", "h1.old.test", "known"),
                        conf);
        HostsSelection.Result last = HostsSelection.Result.restored(file, resolved, Set.of());
        HostsSelection.Result result =
                new HostsSelection(input, last, this::check, new MappedHosts(aliases, 1)).select();
        file = result.forwardFile();
        resolved = result.resolved();
        return result;
    }

    private Optional<Result> check(ResolverCheck check) {
        asked.add(check);
        Result result =
                switch (check) {
                    case ResolverCheck.Resolves(String name) ->
                            system.getOrDefault(name, otherNames);
                    case ResolverCheck.HasReverseName _ -> Result.of(hasReverseNames);
                    case ResolverCheck.HasEpmd _ -> Result.of(hasEpmd);
                };
        return Optional.of(result).filter(_ -> hasAnswered);
    }
}

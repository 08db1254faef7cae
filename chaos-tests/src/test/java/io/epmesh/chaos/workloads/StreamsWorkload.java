package io.epmesh.chaos.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.StreamChecker;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Fault;
import io.epmesh.chaos.nemesis.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A real node with the client on each host. All send each other numbered messages through the
/// relays, while peers are killed, replaced and upgraded. Records `stream` (`cycle`, `problems`,
/// `received`, `resumptions`) for each node after each heal.
final class StreamsWorkload implements Workload {
    @Override
    public Plan plan(int hosts) {
        return new Plan(
                1,
                hosts,
                Plan.Naming.OF_THEIR_HOST,
                List.of("relay = module"),
                StreamsWorkload::installClient);
    }

    /// Only faults that kill or restart peers. The other faults kill nodes, or may separate them
    /// for longer than their `net_ticktime`.
    @Override
    public Set<Fault.Kind> faults() {
        return EnumSet.of(
                Fault.Kind.KILL_PEERS,
                Fault.Kind.KILL_ALL,
                Fault.Kind.CRASH_LOOP,
                Fault.Kind.REPLACE,
                Fault.Kind.ROLLING_RESTART,
                Fault.Kind.ROLLING_UPGRADE);
    }

    private static List<String> installClient(Host host) {
        Path modules = ErlangClient.installWith("numbered", host.directory().resolve("lib"));
        return List.of("-pa", "" + modules, "-epmd_module", "epmesh_epmd");
    }

    @Override
    public void start(Clients clients, long seed) throws IOException, InterruptedException {
        List<String> all =
                clients.hosts().stream().map(it -> node(clients, it).fullName()).toList();
        for (Host host : clients.hosts()) {
            ErlangNode node = node(clients, host);
            assertThat(node.eval("numbered:listen().")).isEqualTo("ok");
            assertThat(node.eval("[N || N <- %s, net_adm:ping(N) =/= pong].".formatted(all)))
                    .isEqualTo("[]");
        }
        for (Host host : clients.hosts()) {
            assertThat(node(clients, host).eval("numbered:send_to(nodes()).")).isEqualTo("ok");
        }
    }

    @Override
    public void settled(Clients clients, long since, int cycle) throws Exception {
        if (cycle == 0) {
            return; // nobody sends yet
        }
        for (Host host : clients.hosts()) {
            ErlangNode node = node(clients, host);
            String problems = node.eval("numbered:problems().");
            clients.history()
                    .add(
                            host.name(),
                            "stream",
                            problems.equals("[]") ? Outcome.OK : Outcome.FAIL,
                            since,
                            Map.of(
                                    "cycle",
                                    "" + cycle,
                                    "problems",
                                    problems,
                                    "received",
                                    node.eval("numbered:received()."),
                                    "resumptions",
                                    node.eval("maps:get(resumptions, epmesh:info(), 0).")));
        }
    }

    private static ErlangNode node(Clients clients, Host host) {
        return clients.cluster().erlang(host).orElseThrow();
    }

    @Override
    public List<Checker> checkers() {
        return Checks.with(new StreamChecker());
    }
}

package io.epmesh.chaos.workloads;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Cluster;
import io.epmesh.chaos.nemesis.Fault;
import io.epmesh.chaos.nemesis.Plan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// What happens in a run besides its faults, and how the run is judged. Called only by the thread
/// of the run.
public interface Workload {
    /// The nodes and settings of the hosts.
    Plan plan(int hosts);

    /// The kinds of faults under which this workload's checkers are valid. By default, all kinds.
    default Set<Fault.Kind> faults() {
        return EnumSet.allOf(Fault.Kind.class);
    }

    /// Starts the clients, once all peers and nodes are up.
    ///
    /// @param seed of their choices; their timing depends on the machine
    void start(Clients clients, long seed) throws Exception;

    /// Time between two calls of [#churn].
    default Duration pause() {
        return Duration.ofSeconds(1);
    }

    /// Stops and starts nodes. It is called periodically, except while the run waits for
    /// convergence. By default a random node, if it is alive, is replaced by a new node with the
    /// same name.
    default void churn(Cluster cluster, Random random) throws Exception {
        List<Host> hosts = cluster.hosts().all();
        cluster.renew(
                hosts.get(random.nextInt(hosts.size())), random.nextInt(cluster.plan().raw()));
    }

    /// Records this workload's observations after the peers have converged, while writers are
    /// paused.
    ///
    /// @param since the time of the heal, in microseconds since the start of the run
    default void settled(Clients clients, long since, int cycle) throws Exception {}

    /// The checkers that judge the history.
    List<Checker> checkers();
}

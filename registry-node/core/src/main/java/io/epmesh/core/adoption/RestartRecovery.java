package io.epmesh.core.adoption;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SavedPort;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.system.KernelBoot;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.local.NodeInspection;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.registry.Registry;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Opens the registration log, and restores the nodes that were registered before the peer
/// restarted. Thread-safe.
public final class RestartRecovery implements AutoCloseable {
    private static final Logger LOG = System.getLogger(RestartRecovery.class.getName());

    private static final String FILE = "registrations.journal";

    private final Predicate<InetAddress> mayRegister;
    private final Deadlines deadlines;
    private final List<SavedNode> remembered;
    private final long creationFloor;
    private final RegistrationLog log;
    private final Recorder recorder;

    /// Reads the registration log. Starts empty if the data directory cannot be used.
    ///
    /// @param onBug called if a bug stops a background task; the peer must then stop too
    public RestartRecovery(
            Configuration configuration, Consumer<Throwable> onBug, Deadlines deadlines) {
        this.mayRegister = configuration.epmd().registrations()::contains;
        this.deadlines = deadlines;
        this.log = open(configuration);
        this.remembered = log.nodes();
        this.creationFloor = log.creationFloor();
        this.recorder = new Recorder(log, onBug, deadlines);
    }

    private static RegistrationLog open(Configuration configuration) {
        try {
            return log(configuration);
        } catch (IOException e) {
            LOG.log(
                    Level.ERROR,
                    "registrations: cannot be saved ({0}): a restart would lose them",
                    e.toString());
            return RegistrationLog.unopened(file(configuration), KernelBoot.id(), e);
        }
    }

    /// Opens the registration log of a data directory, for the configured EPMD port. Nobody else
    /// may have it open.
    static RegistrationLog log(Configuration configuration) throws IOException {
        RegistrationLog log = RegistrationLog.open(file(configuration), KernelBoot.id());
        log.usePort(configuration.epmd().port(), new SavedPort(configuration).lastServed());
        return log;
    }

    private static Path file(Configuration configuration) {
        return configuration.dataDir().resolve(FILE);
    }

    /// {@return the registration log, if it cannot be written}
    public Optional<UnwrittenFile> unwritten() {
        return log.unwritten();
    }

    /// An upper bound of all creations handed out.
    public long creationFloor() {
        return creationFloor;
    }

    /// Adds the saved and imported nodes to the registry, and waits for the first check of whether
    /// they still run. Call this once, before the EPMD server listens.
    ///
    /// @param imported registrations of another epmd, which are newer than the saved ones
    public void adopt(Registry registry, List<SavedNode> imported) throws InterruptedException {
        Map<NodeName, SavedNode> candidates = new LinkedHashMap<>();
        remembered.forEach(node -> candidates.put(node.name(), node));
        imported.forEach(node -> candidates.merge(node.name(), node, RestartRecovery::newer));
        if (candidates.isEmpty()) {
            return;
        }
        long begin = System.nanoTime();
        List<NodeRecord> allowed = new ArrayList<>();
        for (SavedNode node : candidates.values()) {
            boolean isInOtherNamespace = !OwnAddresses.contains(node.source());
            if (isInOtherNamespace
                    && !mayRegister.test(node.source())) { // register-allow has changed
                recorder.remove(node.name());
            } else {
                allowed.add(node.undecided(isInOtherNamespace));
            }
        }
        var listeners = NodeInspection.listeners(allowed.stream());
        List<NodeRecord> kept =
                registry.recover(
                        allowed.stream()
                                .map(it -> new NodeEvent.Recovered(it, listeners.apply(it)))
                                .toList(),
                        deadlines.of(NodeTimes.START));
        Set<NodeName> dropped = new LinkedHashSet<>(candidates.keySet());
        kept.forEach(it -> dropped.remove(it.name()));
        LOG.log(
                Level.INFO,
                "adopted {0} of {1} registrations in {2} ms, dropped: {3}, still checking: {4}",
                kept.stream().filter(NodeRecord::isListed).count(),
                candidates.size(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
                dropped,
                kept.stream().filter(it -> !it.isListed()).map(NodeRecord::name).toList());
    }

    /// Prefers the recorded entry if both describe the same node, because it has more detail than
    /// another epmd provides.
    static SavedNode newer(SavedNode remembered, SavedNode imported) {
        boolean same =
                remembered.socket().isPresent()
                        && remembered.socket().equals(imported.socket())
                        && remembered.info().equals(imported.info());
        return same ? remembered : imported;
    }

    /// {@return the recorder that saves registrations for the next start}
    public Recorder recorder() {
        return recorder;
    }

    @Override
    public void close() {
        recorder.close();
    }
}

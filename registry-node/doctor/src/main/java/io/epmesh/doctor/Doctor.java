package io.epmesh.doctor;

import io.epmesh.addon.relay.api.PeerAccess;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.config.Setting;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.doctor.inspection.Namespaces;
import io.epmesh.doctor.inspection.SystemInspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.Report;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The checks of `epmesh doctor`. Each blocks, and returns its results in order.
public record Doctor(Deadlines deadlines) {
    /// Checks this host and its peer.
    ///
    /// @param next the settings that the next start would use
    /// @param obstacles what keeps a running peer from restarting with those settings
    public List<CheckResult> host(
            Configuration configuration, List<Setting> next, List<Obstacle> obstacles) {
        try (SystemInspector inspector =
                new SystemInspector(configuration.epmd().port(), deadlines)) {
            List<CheckResult> results =
                    new ArrayList<>(new HostCheck(configuration, next, obstacles, inspector).run());
            new Namespaces(Path.of("/proc"))
                    .nodesWithoutHostsFile()
                    .forEach(node -> results.add(withoutHostsFile(node)));
            return results;
        }
    }

    private static CheckResult withoutHostsFile(Namespaces.Node node) {
        return new CheckResult(
                "hosts file",
                true,
                "the node in process %d sees data-dir at another path than its peer, so it gets no"
                                .formatted(node.process())
                        + " host names from the mesh",
                "mount the directory at the peer's path, or start the node after 'epmesh env' with"
                        + " its own path in EPMESH_DATA_DIR");
    }

    /// Reports a configuration with which no peer can start.
    public static List<CheckResult> host(ConfigurationException reason) {
        return List.of(
                CheckResult.wrong(
                        "configuration",
                        String.valueOf(reason.getMessage()),
                        "correct it: no peer can start with this configuration"));
    }

    /// Reports the nodes of a peer with `node-tls` that accept clear text from other hosts.
    public List<CheckResult> clearText(MeshClient peer) throws MeshClientException {
        boolean relaysAll = new ReportedSettings(peer.settings()).relaysAll();
        List<NodeEntry> nodes =
                NaturalOrder.byNode(peer.names(Scope.LOCAL, Optional.empty()), NodeEntry::node);
        try (SystemInspector inspector = new SystemInspector(peer.address().getPort(), deadlines)) {
            return new NodeTransports(relaysAll, new NodeOwners(peer.peers()), inspector)
                    .clearText(nodes);
        }
    }

    /// Checks a name in `epmesh.internal`, given without a final dot.
    public List<CheckResult> discovery(String name, int epmdPort) {
        try (SystemInspector inspector = new SystemInspector(epmdPort, deadlines)) {
            return new DiscoveryCheck(name, inspector).run();
        }
    }

    /// Checks whether this host can reach a node.
    ///
    /// @param epmdPort the EPMD port of all hosts
    /// @param dataDir of this host's peer, which may have a certificate for nodes
    /// @param cookie is compared with the node's
    public Report node(
            FullName node,
            int epmdPort,
            Optional<PeerAccess> peer,
            Path dataDir,
            Optional<Cookie> cookie) {
        try (SystemInspector inspector =
                SystemInspector.withNodeCertificate(epmdPort, dataDir, deadlines)) {
            peer.ifPresent(inspector::use);
            return NodeCheck.run(node, cookie, inspector);
        }
    }

    /// Finds out how a new node on this host can connect to a node. The other parameters are those
    /// of [#node].
    ///
    /// @param entry what the mesh knows of the node
    public NodeRoute route(
            FullName node,
            Optional<NodeEntry> entry,
            int epmdPort,
            Path dataDir,
            Optional<Cookie> cookie) {
        try (SystemInspector inspector =
                SystemInspector.withNodeCertificate(epmdPort, dataDir, deadlines)) {
            RouteProber prober = new RouteProber(node, entry, inspector);
            return new RouteFinder(prober, cookie).find();
        }
    }
}

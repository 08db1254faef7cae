package io.epmesh.doctor;

import static io.epmesh.doctor.NodeTransports.with;

import io.epmesh.addon.tls.NodeCertificate;
import io.epmesh.addon.tls.TlsFiles;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.RelayMode;
import io.epmesh.api.report.Words;
import io.epmesh.base.files.FileErrors;
import io.epmesh.doctor.NodeTransports.Probed;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.Inspector.Transport;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks how the nodes of this host are protected: which of them speak clear text, and whether
/// those with TLS can be reached.
record TlsCheck(
        Configuration configuration, NodeOwners owners, Inspector inspector, CheckResults results) {
    /// The maximum number of nodes to probe. It applies separately to local and to remote nodes.
    private static final int MAX_NODES = 128;

    void run() {
        List<NodeEntry> own = running(Scope.LOCAL);
        List<Probed> here = probe(own, "on this host");
        List<NodeEntry> clear = with(Transport.CLEAR_TEXT, here);
        List<NodeEntry> encrypted = with(Transport.TLS, here);
        if (configuration.nodeTls()) {
            certificate(own);
        }
        exposure(clear, encrypted);
        // Probe the nodes of other hosts only if this host uses TLS.
        if (configuration.nodeTls() || !encrypted.isEmpty()) {
            List<NodeEntry> others = new ArrayList<>(running(Scope.MESH));
            others.removeAll(own);
            List<NodeEntry> relayed = others.stream().filter(owners::isBehindRelay).toList();
            if (others.removeIf(owners::isBehindRelay)) {
                results.skipped(
                        "node-tls",
                        "not checked, since they are behind the relays of other hosts: "
                                + list(relayed),
                        "");
            }
            List<Probed> all = new ArrayList<>(here);
            all.addAll(probe(others, "on other hosts"));
            mixture(with(Transport.CLEAR_TEXT, all), with(Transport.TLS, all));
        }
    }

    private List<NodeEntry> running(Scope scope) {
        return inspector.nodes(scope).stream().filter(NodeTransports::isRunning).toList();
    }

    private NodeTransports transports() {
        return new NodeTransports(configuration.relay().mode() == RelayMode.ALL, owners, inspector);
    }

    private List<Probed> probe(List<NodeEntry> all, String where) {
        List<NodeEntry> nodes = all.stream().filter(NodeEntry::mayProbe).toList();
        if (nodes.size() < all.size()) {
            results.skipped(
                    "node-tls",
                    "not checked %s, since they are not the BEAM or ask-nodes is false: %s"
                            .formatted(
                                    where,
                                    list(all.stream().filter(it -> !it.mayProbe()).toList())),
                    "");
        }
        if (nodes.size() > MAX_NODES) {
            results.skipped(
                    "node-tls",
                    "checked only %d of %d nodes %s".formatted(MAX_NODES, nodes.size(), where),
                    "");
        }
        List<Probed> probed = transports().probe(nodes.stream().limit(MAX_NODES).toList());
        List<NodeEntry> silent = with(Transport.UNKNOWN, probed);
        if (!silent.isEmpty()) {
            results.skipped(
                    "node-tls",
                    "not checked %s, since they do not answer here: %s"
                            .formatted(where, list(silent)),
                    "");
        }
        return probed;
    }

    private void exposure(List<NodeEntry> clear, List<NodeEntry> encrypted) {
        List<NodeEntry> contained =
                clear.stream().filter(transports()::isOnlyInItsNetwork).toList();
        if (!contained.isEmpty()) {
            results.hardening(
                    "clear text",
                    "nodes in containers that accept clear text from their own network: "
                            + list(contained),
                    "other hosts connect through the relay, so do not publish or route these nodes' ports");
        }
        List<NodeEntry> exposed = transports().openToOtherHosts(clear);
        if (!exposed.isEmpty() && configuration.nodeTls()) {
            results.add(NodeTransports.despiteNodeTls(exposed));
        } else if (!exposed.isEmpty()) {
            results.hardening(
                    "clear text",
                    "nodes that accept clear text from other hosts: " + list(exposed),
                    "anybody with the cookie can run code there, and the network sees all"
                            + " messages: set key-file and node-tls = true, and start them with"
                            + " 'epmesh env --tls'");
        } else if (!encrypted.isEmpty()) {
            results.ok("node-tls", "nodes of this host with TLS: " + list(encrypted));
        }
        for (NodeEntry node : configuration.nodeTls() ? clear : List.<NodeEntry>of()) {
            if (!transports().listening(node).isEmpty() && inspector.lacksSsl(node.port())) {
                results.note(
                        "release",
                        "the release of %s lacks the application ssl, so it cannot start with TLS"
                                .formatted(node.node()),
                        "add ssl to extra_applications in mix.exs, or to the release in"
                                + " rebar.config, and build it again");
            }
        }
    }

    private void mixture(List<NodeEntry> clear, List<NodeEntry> encrypted) {
        // Nodes with the same name before the @ usually form one cluster. If some use TLS, those
        // with clear text have probably lost their TLS flags.
        Set<String> names =
                encrypted.stream().map(it -> it.node().name()).collect(Collectors.toSet());
        List<NodeEntry> open =
                clear.stream()
                        .filter(it ->
                                names.contains(it.node().name()) && transports().isExposed(it))
                        .toList();
        if (configuration.nodeTls() && !open.isEmpty()) {
            results.wrong(
                    "mixed nodes",
                    "nodes accept clear text from other hosts while others of the same name use"
                            + " TLS: "
                            + list(open),
                    "restart them with -args_file tls/vm.args of data-dir, and"
                            + " check that no script overwrites ERL_AFLAGS");
        } else if (!clear.isEmpty() && !encrypted.isEmpty()) {
            results.note(
                    "mixed nodes",
                    "nodes with TLS (%s) and without (%s) cannot connect to each other"
                            .formatted(list(encrypted), list(clear)),
                    "if they belong to one cluster, restart the others with 'epmesh env --tls'");
        }
    }

    private void certificate(List<NodeEntry> nodes) {
        TlsFiles files = new TlsFiles(configuration.dataDir());
        if (FileErrors.isUnreadable(files.node())) {
            results.skipped(
                    "certificate", "not checked: this user cannot read " + files.node(), "");
            return;
        }
        try {
            NodeCertificate own = files.read();
            List<NodeEntry> uncovered =
                    nodes.stream()
                            .filter(it -> it.hostIs() == NodeEntry.HostIs.VERIFIED)
                            .filter(it ->
                                    !NodeCertificate.covers(own.certificate(), it.node().host()))
                            .toList();
            if (uncovered.isEmpty()) {
                results.ok("certificate", files.node() + " names the hosts of all nodes here");
            } else {
                results.wrong(
                        "certificate",
                        "lacks the host of %s, so no node can connect there with TLS"
                                .formatted(list(uncovered)),
                        "add '%s' to host-name, and restart the peer and the node"
                                .formatted(uncovered.getFirst().node().host()));
            }
            keyGroup(files.node());
        } catch (IOException e) {
            results.wrong("certificate", String.valueOf(e.getMessage()), "check the peer's log");
        }
    }

    private void keyGroup(Path nodeKey) throws IOException {
        Optional<Path> meshKey = configuration.gossip().keyFile().filter(Files::exists);
        if (meshKey.isEmpty()) {
            return;
        }
        PosixFileAttributes mesh = Files.readAttributes(meshKey.get(), PosixFileAttributes.class);
        PosixFileAttributes node = Files.readAttributes(nodeKey, PosixFileAttributes.class);
        if (mesh.permissions().contains(PosixFilePermission.GROUP_READ)
                && mesh.group().equals(node.group())) {
            results.note(
                    "certificate",
                    "the group %s can read the mesh's key as well as the nodes' key"
                            .formatted(node.group().getName()),
                    "so its members can act as a peer: give %s to the peer's user, and chmod 600 it"
                            .formatted(meshKey.get()));
        }
    }

    private static String list(List<NodeEntry> nodes) {
        return Words.first(nodes.stream().map(it -> it.node().toString()).toList(), ", ");
    }
}

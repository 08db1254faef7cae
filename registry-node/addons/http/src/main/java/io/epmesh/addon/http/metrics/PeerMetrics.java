package io.epmesh.addon.http.metrics;

import io.epmesh.addon.dns.DnsStatistics;
import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Status;
import io.epmesh.core.log.DaemonLog;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.epmd.admission.EpmdStatistics;
import io.epmesh.gossip.MembershipStatistics;
import io.epmesh.gossip.discovery.MeshNetwork;
import io.epmesh.gossip.runtime.GossipStatistics;
import io.epmesh.names.ClusterState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameCounts;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// A peer's metrics for Prometheus; `docs/reference/metrics.md` lists them. Each scrape reads the
/// components again. Thread-safe.
public record PeerMetrics(
        String meshName,
        Mesh mesh,
        RelayStatistics relay,
        Supplier<EpmdStatistics> epmd,
        Supplier<GossipStatistics> gossip,
        Supplier<Optional<MeshNetwork>> network,
        Supplier<Long> sessions,
        Supplier<DnsStatistics> dns) {
    /// Formatting iterates over all names, so it must not run on the gossip or relay thread that
    /// delivers the figures.
    private static final Executor WRITER = Thread.ofVirtual().name("metrics")::start;

    /// Returns the metrics as text. Waits up to about a second for the state digests of this peer's
    /// gossip neighbours. Only the neighbours are queried, because every host is scraped every few
    /// seconds, and the cost of a scrape must not grow with the mesh.
    public CompletionStage<String> text() {
        return mesh.statusNearby()
                .thenCombineAsync(
                        relay.ownCables(),
                        (status, cables) -> {
                            Exposition out = new Exposition();
                            Readiness own = mesh.readiness(Optional.empty());
                            build(out);
                            mesh(out, meshName, own.joined());
                            epmd(out, epmd.get());
                            dns(out, dns.get());
                            names(out, mesh.counts());
                            cluster(out, mesh.localNodes().all());
                            peers(out, mesh.peers());
                            status(out, status, own.joined());
                            unwritten(out, own.unwritten());
                            gossip(out, gossip.get());
                            network.get().ifPresent(it -> network(out, it));
                            cables(out, cables);
                            out.gauge("epmesh_sessions", "Open mesh sessions.")
                                    .sample(sessions.get());
                            out.counter(
                                            "epmesh_log_dropped_total",
                                            "Log lines dropped because nobody read the output.")
                                    .sample(DaemonLog.dropped());
                            ProcessMetrics.write(out);
                            return out.toString();
                        },
                        WRITER);
    }

    private static void build(Exposition out) {
        out.gauge("epmesh_build_info", "1, with the versions as labels.")
                .sample(1, "version", SoftwareVersion.text(), "java", Runtime.version().toString());
    }

    private static void mesh(Exposition out, String name, boolean hasJoined) {
        out.gauge("epmesh_mesh_info", "1, with the mesh's name as a label.")
                .sample(1, "mesh", name);
        out.gauge("epmesh_joined", "1 if this peer has joined its mesh, otherwise 0.")
                .sample(hasJoined ? 1 : 0);
    }

    private static void epmd(Exposition out, EpmdStatistics epmd) {
        out.counter("epmesh_lookups_total", "Lookups on the EPMD port, by result.")
                .sample(epmd.lookupsFound(), "result", "found")
                .sample(epmd.lookupsMissing(), "result", "missing");
        out.counter("epmesh_epmd_connections_total", "Connections accepted by the EPMD port.")
                .sample(epmd.connections());
        out.counter("epmesh_epmd_replies_total", "Replies from the EPMD port.")
                .sample(epmd.replies());
        out.counter("epmesh_epmd_closed_total", "Connections closed by the EPMD port, by reason.")
                .sample(epmd.violations(), "reason", "protocol")
                .sample(epmd.notAllowed(), "reason", "not-allowed")
                .sample(epmd.timeouts(), "reason", "timeout")
                .sample(epmd.turnedAway(), "reason", "too-many");
        out.counter(
                        "epmesh_epmd_accept_failures_total",
                        "Failed accepts, usually for lack of file descriptors.")
                .sample(epmd.acceptFailures());
    }

    private static void dns(Exposition out, DnsStatistics dns) {
        out.counter("epmesh_dns_queries_total", "Queries on the DNS port.").sample(dns.queries());
        out.counter("epmesh_dns_malformed_total", "Malformed messages that the DNS port dropped.")
                .sample(dns.malformed());
    }

    private static void names(Exposition out, NameCounts counts) {
        out.gauge("epmesh_names", "Names in the mesh, by source and state.");
        for (NodeEntry.Source source : NodeEntry.Source.values()) {
            for (NodeEntry.State state : NodeEntry.State.values()) {
                if (source == NodeEntry.Source.STATIC
                        || (source == NodeEntry.Source.MAPPING
                                && state == NodeEntry.State.ORPHANED)) {
                    continue; // these combinations never occur in the list
                }
                out.sample(
                        counts.winners().getOrDefault(new NameCounts.Kind(source, state), 0),
                        "source",
                        MeshJson.lower(source),
                        "state",
                        MeshJson.lower(state));
            }
        }
        out.gauge("epmesh_conflicts", "Names with more than one entry.").sample(counts.conflicts());
    }

    private static void cluster(Exposition out, Collection<PublishedNode> here) {
        out.gauge(
                "epmesh_cluster_nodes", "Nodes of this host, by how they stand in their cluster.");
        for (ClusterState.Kind kind : EnumSet.complementOf(EnumSet.of(ClusterState.Kind.UNKNOWN))) {
            long count =
                    here.stream()
                            .flatMap(it -> it.cluster().stream())
                            .filter(it -> it.kind() == kind)
                            .count();
            out.sample(count, "state", kind.toString());
        }
    }

    private static void peers(Exposition out, Iterator<PeerEntry> peers) {
        Map<PeerEntry.State, Long> counts = new EnumMap<>(PeerEntry.State.class);
        long registrations = 0;
        while (peers.hasNext()) {
            PeerEntry peer = peers.next();
            counts.merge(peer.state(), 1L, Long::sum);
            registrations += peer.self() ? peer.names() : 0;
        }
        out.gauge("epmesh_peers", "Known peers, including this one, by state.");
        for (PeerEntry.State state : PeerEntry.State.values()) {
            out.sample(counts.getOrDefault(state, 0L), "state", MeshJson.lower(state));
        }
        out.gauge("epmesh_registrations", "Nodes registered with this peer.").sample(registrations);
    }

    private static void status(Exposition out, Status status, boolean hasJoined) {
        out.gauge(
                        "epmesh_converged",
                        "1 if this peer has joined and has its neighbours' data, otherwise 0.")
                .sample(hasJoined && status.converged() ? 1 : 0);
        out.gauge(
                        "epmesh_digest_groups",
                        "Groups of these peers with the same data; 1 when converged.")
                .sample(status.groups().size());
        out.gauge("epmesh_silent_peers", "Live neighbours that did not answer this scrape in time.")
                .sample(status.silent().size());
    }

    private static void unwritten(Exposition out, List<UnwrittenFile> files) {
        out.gauge("epmesh_file_unwritten", "1 while the peer cannot write this file, otherwise 0.");
        for (UnwrittenFile.Kind kind : UnwrittenFile.Kind.values()) {
            out.sample(files.stream().anyMatch(it -> it.is(kind)) ? 1 : 0, "kind", kind.label());
        }
    }

    private static void gossip(Exposition out, GossipStatistics gossip) {
        out.counter(
                "epmesh_gossip_messages_total",
                "Gossip messages, by type. A message to several peers counts once for each.");
        traffic(out, gossip, GossipStatistics.Count::messages);
        out.counter("epmesh_gossip_bytes_total", "Bytes of gossip messages, by type.");
        traffic(out, gossip, GossipStatistics.Count::bytes);
        out.gauge("epmesh_gossip_queue", "Tasks waiting for the gossip thread.")
                .sample(gossip.queued());
        out.counter(
                        "epmesh_gossip_queue_dropped_total",
                        "Gossip messages dropped because the queue was full.")
                .sample(gossip.dropped());
        out.counter(
                        "epmesh_stalls_total",
                        "How often gossip or the journal spent more than 5 s on one task.")
                .sample(gossip.stalls());
        out.gauge("epmesh_writer_ids", "Writer ids that the mesh has used, of at most 65536.")
                .sample(gossip.writers());
        syncs(out, gossip.syncs());
        membership(out, gossip.membership());
    }

    private static void membership(Exposition out, MembershipStatistics membership) {
        out.gauge(
                        "epmesh_health_multiplier",
                        "Factor on this peer's timeouts: 1 if all answers are prompt, 8 at most.")
                .sample(membership.healthMultiplier());
        out.counter("epmesh_suspicions_total", "How often another peer became suspect here.")
                .sample(membership.suspicions());
        out.counter(
                        "epmesh_refutations_total",
                        "How often this peer has refuted a suspicion of itself.")
                .sample(membership.refutations());
    }

    private static void traffic(
            Exposition out,
            GossipStatistics gossip,
            ToLongFunction<GossipStatistics.Count> figure) {
        for (GossipStatistics.Count count : gossip.sent()) {
            out.sample(figure.applyAsLong(count), "way", "sent", "type", count.type());
        }
        for (GossipStatistics.Count count : gossip.received()) {
            out.sample(figure.applyAsLong(count), "way", "received", "type", count.type());
        }
    }

    private static void syncs(Exposition out, GossipStatistics.Timings syncs) {
        out.histogram(
                "epmesh_journal_sync_seconds", "Time the disk took to make mappings durable.");
        long sum = 0;
        for (GossipStatistics.Timings.Bucket bucket : syncs.buckets()) {
            sum += bucket.count();
            out.sample(
                    "_bucket",
                    sum,
                    "le",
                    bucket.bound().map(it -> Double.toString(it.toMillis() / 1e3)).orElse("+Inf"));
        }
        out.sample("_sum", syncs.sum().toNanos() / 1e9).sample("_count", sum);
    }

    private static void network(Exposition out, MeshNetwork network) {
        out.counter(
                        "epmesh_gossip_unsent_total",
                        "Gossip messages that could not be handed to the network.")
                .sample(network.counters().unsent());
        out.counter(
                        "epmesh_gossip_frames_dropped_total",
                        "Gossip frames that found no connection, or no room in its queue.")
                .sample(network.counters().droppedFrames());
        out.counter(
                        "epmesh_gossip_dials_total",
                        "Connections to other peers that this peer has tried to open.")
                .sample(network.counters().dials());
        out.counter(
                        "epmesh_gossip_dials_deferred_total",
                        "Dials that were put off because this peer had dialled too often.")
                .sample(network.counters().deferredDials());
        out.counter("epmesh_failed_joins_total", "Failed attempts to join the mesh.")
                .sample(network.counters().failedJoins());
        out.counter(
                        "epmesh_strangers_refused_total",
                        "Connections and frames on the gossip port that did not come from a peer.")
                .sample(network.refused());
    }

    private void cables(Exposition out, List<CableEntry> cables) {
        out.gauge("epmesh_cables", "Cables of this peer's relay, by state.");
        for (CableView.State state : CableView.State.values()) {
            out.sample(
                    cables.stream().filter(it -> it.cable().state() == state).count(),
                    "state",
                    MeshJson.lower(state));
        }
        out.gauge("epmesh_cable_orders", "Pairs of nodes that are cut or slowed.")
                .sample(relay.entries().stream().map(RuleEntry::pair).distinct().count());
        out.counter("epmesh_cable_resets_total", "Connections that the relay reset at a limit.");
        for (Gatekeeper.Limit limit : Gatekeeper.Limit.values()) {
            out.sample(relay.resets(limit), "limit", MeshJson.lower(limit));
        }
    }
}

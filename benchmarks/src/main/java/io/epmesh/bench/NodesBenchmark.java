package io.epmesh.bench;

import io.epmesh.bench.NodePath.Result;
import io.epmesh.bench.NodePath.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Measures messages between two Erlang nodes: directly, through two HAProxys with TLS, and through
/// two peers, as between containers. The nodes and the two programs between them each have a host
/// of a [Lab], and share all cores. They end with the namespaces that `bin/bench nodes` has made.
public final class NodesBenchmark {
    private static final long WARM_UP_MILLIS = 2_000;
    private static final int DIRECT_PORT = 9_001;
    private static final int PROXIED_PORT = 9_002;

    private final ContainerLab programs;
    private final Path directory;
    private final Path key;
    private final LabHost sending;
    private final LabHost near;
    private final LabHost far;
    private final LabHost receiving;

    private NodesBenchmark(Path epmesh, String client, Path directory)
            throws IOException, InterruptedException {
        this.directory = directory;
        key = Machine.newKey(epmesh, directory.resolve("key.pem"));
        List<LabHost> hosts = new Lab(4).hosts(4, directory);
        sending = hosts.get(0);
        near = hosts.get(1);
        far = hosts.get(2);
        receiving = hosts.get(3);
        programs = new ContainerLab(epmesh, client, directory, key, near);
    }

    /// Measures, and prints tables in Markdown.
    ///
    /// @param args number of rounds, milliseconds per run, path of `epmesh`, the Erlang client's
    ///   `ebin`, path of `epmesh_bench_nodes.erl`
    /// @throws IOException if a program cannot be started, or the nodes lose their connection
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 5) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: ROUNDS MILLIS EPMESH EBIN SENDER)");
        }
        int rounds = Integer.parseInt(args[0]);
        long millis = Long.parseLong(args[1]);
        String load = Machine.loadAverage();
        Path directory = Files.createTempDirectory("epmesh-bench");
        Machine.run(List.of("erlc", "-o", directory.toString(), args[4]));
        NodesBenchmark lab = new NodesBenchmark(Path.of(args[2]), args[3], directory);
        List<Process> relays = lab.startPeers();
        NodePath peers = lab.throughPeers("two peers", relays, true);
        NodePath copying = lab.throughPeers("two peers, `EPMESH_RESUME=false`", relays, false);
        NodePath proxies = lab.throughHaproxy();
        List<NodePath> all = List.of(lab.direct(), proxies, peers, copying);
        for (NodePath each : all) {
            System.err.println("bench: warming up: " + each.name());
            for (Work work : Work.values()) {
                var _ = each.run(work, WARM_UP_MILLIS);
            }
        }
        for (int round = 0; round < rounds; round++) {
            System.err.printf("bench: round %d of %d%n", round + 1, rounds);
            for (Work work : Work.values()) {
                for (int i = 0; i < all.size(); i++) {
                    all.get((round + i) % all.size()).measure(work, millis);
                }
            }
        }
        System.out.printf(
                "N = %d interleaved rounds, %d ms per run; medians of the runs. The last row has"
                        + " the ratios within rounds: median (min..max). Load"
                        + " average before: %s.%n%n",
                rounds, millis, load);
        print(all, peers, proxies);
        Summary.add(
                "MiB/s between two nodes, through two peers",
                peers.values(Work.LARGE, Result::figure),
                proxies.name(),
                proxies.values(Work.LARGE, Result::figure));
        Summary.add(
                "µs for a round trip between two nodes, through two peers",
                peers.values(Work.TRIPS, Result::figure),
                proxies.name(),
                proxies.values(Work.TRIPS, Result::figure));
    }

    private static void print(List<NodePath> all, NodePath peers, NodePath proxies) {
        System.out.println("| between | MiB/s | 1,000 small messages/s | round trip, µs |");
        System.out.println("|---|--:|--:|--:|");
        all.forEach(path -> row(path.name(), work -> median(path, work, Result::figure)));
        row("the peers to the HAProxys", work -> ratio(peers, proxies, work));
        System.out.println("\nProcessor time in µs: of both nodes + of the programs between.\n");
        System.out.println("| between | a MiB | 1,000 small messages | a round trip |");
        System.out.println("|---|--:|--:|--:|");
        for (NodePath path : all) {
            row(
                    path.name(),
                    work ->
                            median(path, work, Result::nodesMicros)
                                    + " + "
                                    + median(path, work, Result::betweenMicros));
        }
    }

    private static void row(String title, Function<Work, String> cell) {
        System.out.println(
                Stream.of(Work.values())
                        .map(cell)
                        .collect(Collectors.joining(" | ", "| " + title + " | ", " |")));
    }

    private static String median(NodePath path, Work work, ToDoubleFunction<Result> value) {
        return String.format(Locale.ROOT, "%,.0f", Paired.median(path.values(work, value)));
    }

    private static String ratio(NodePath path, NodePath base, Work work) {
        double[] ours = path.values(work, Result::figure);
        double[] theirs = base.values(work, Result::figure);
        return Paired.of(ours, theirs).cell();
    }

    private NodePath direct() throws IOException {
        return withoutEpmd("nothing", receiving, DIRECT_PORT, List.of());
    }

    private NodePath throughHaproxy() throws IOException {
        Function<LabHost, String> at = host -> host.address() + ":" + PROXIED_PORT;
        String out = Haproxy.encrypting(key, at.apply(near), at.apply(far));
        String in = Haproxy.decrypting(key, at.apply(far), at.apply(receiving));
        List<Process> proxies =
                List.of(
                        programs.start(near, Haproxy.command(directory.resolve("out.cfg"), out)),
                        programs.start(far, Haproxy.command(directory.resolve("in.cfg"), in)));
        return withoutEpmd("two HAProxys", near, PROXIED_PORT, proxies);
    }

    /// The receiver is named after the host that the sender must dial.
    private NodePath withoutEpmd(String title, LabHost dialled, int port, List<Process> between)
            throws IOException {
        String erl = ContainerLab.ERL + " -erl_epmd_port " + port;
        return path(title, "b@" + dialled.address(), erl, erl, between);
    }

    private List<Process> startPeers() throws IOException, InterruptedException {
        List<Process> peers = List.of(programs.peer(near, sending), programs.peer(far, receiving));
        for (LabHost host : List.of(near, far)) {
            programs.awaitJoin(host);
        }
        return peers;
    }

    private NodePath throughPeers(String title, List<Process> peers, boolean resumes)
            throws IOException {
        String env = "env EPMESH_RESUME=" + resumes + " ";
        // The host name does not resolve, so the sender can only connect through the peers.
        return path(
                title,
                "b-" + resumes + "@container.invalid",
                env + ContainerLab.erlWithPeer(near),
                env + ContainerLab.erlWithPeer(far),
                peers);
    }

    private NodePath path(
            String title,
            String target,
            String senderErl,
            String receiverErl,
            List<Process> between)
            throws IOException {
        Process receiver = programs.node(receiving, receiverErl + " -name " + target);
        // Senders that register with the same peer need different names.
        String name = "to-" + target.replace('@', '-').replace('.', '-') + "@sender.invalid";
        Process sender =
                programs.node(
                        sending,
                        "%s -name %s -s epmesh_bench_nodes main %s"
                                .formatted(senderErl, name, target));
        return new NodePath(title, sender, receiver, between);
    }
}

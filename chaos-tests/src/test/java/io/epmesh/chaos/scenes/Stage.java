package io.epmesh.chaos.scenes;

import static java.util.Objects.requireNonNull;

import io.epmesh.chaos.hosts.Deadlines;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The hosts of a scene with their networks and resolvers, which are the same in each of its runs.
/// Closing it ends all processes on them.
final class Stage implements AutoCloseable {
    /// VM flags that save CPU and memory, because many nodes share few cores.
    static final String FRUGAL =
            "+S 1:1 +SDcpu 1 +SDio 1 +P 4096 +Q 1024 +sbwt none +sbwtdcpu none +sbwtdio none"
                    + " -connect_all false";

    /// The connection setup timeout, which is the same with plain Erlang and with epmesh.
    private static final String SETUP_TIME =
            Deadlines.ARE_USUAL ? "-kernel net_setuptime 7" : ErlangNode.SETUP_TIME;

    /// If the name server is silent, a query takes longer than any [#SETUP_TIME].
    static final String RESOLVER = "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n";

    private static final int COPY_PORT = 9190;

    private final Scene scene;
    private final Hosts hosts;
    private final List<ErlangNode> starting = new ArrayList<>();
    private final Map<Target, ErlangNode> targets = new HashMap<>();
    private int callers;

    private Stage(Scene scene, Hosts hosts) {
        this.scene = scene;
        this.hosts = hosts;
    }

    static Stage build(Scene scene) throws IOException {
        Stage stage = new Stage(scene, Hosts.start(Scene.HOSTS.size()));
        try {
            stage.configure();
            return stage;
        } catch (IOException | RuntimeException | AssertionError e) {
            stage.close();
            throw e;
        }
    }

    private void configure() throws IOException {
        hosts.forgetNames();
        for (Site site : scene.sites()) {
            hosts.write(host(site.host()), "hosts", site.hostsFile());
            hosts.write(host(site.host()), "resolv.conf", RESOLVER);
        }
        for (Site site : scene.sites()) {
            if (site.advertise() == Advertise.IPV6) {
                ip(
                        site.host(),
                        "address add %s/128 dev lo nodad"
                                .formatted(Network.IPV6.address(site.host())));
            }
        }
        if (scene.hasVpn()) {
            addVpn(hosts);
        }
    }

    /// Connects h1 and h2 by a second network.
    static void addVpn(Hosts hosts) {
        ip(
                hosts.host(1),
                "link add vpn type veth peer name vpn netns " + hosts.host(2).entry().network());
        for (int number : Scene.HOSTS) {
            Host host = hosts.host(number);
            ip(host, "link set vpn addrgenmode none");
            ip(host, "address add %s/24 dev vpn".formatted(Network.VPN.address(number)));
            ip(host, "link set vpn up");
        }
    }

    private void ip(int host, String arguments) {
        ip(host(host), arguments);
    }

    private static void ip(Host host, String arguments) {
        host.run(("ip " + arguments).split(" ", -1)).orFail();
    }

    Host host(int number) {
        return hosts.host(number);
    }

    /// Launches the targets, after the copy of one if the scene has that.
    ///
    /// @param erl gives the command for the `erl` of each
    void launchTargets(Function<Target, Erl> erl) throws IOException, InterruptedException {
        if (scene.copied().isPresent()) {
            Target copied = scene.copied().get();
            var _ =
                    launch(
                            List.of("erl"),
                            Scene.otherThan(copied.host()),
                            copied.name(),
                            COPY_PORT,
                            FRUGAL);
            awaitNodes();
        }
        for (Target target : scene.targets()) {
            launch(target, erl.apply(target), Round.BEFORE);
        }
    }

    /// Applies the scene's change to the networks and target nodes. Peers or epmds must already
    /// have been stopped or restarted.
    void change(Function<Target, Erl> erl) throws IOException, InterruptedException {
        if (scene.change() instanceof Change.SilenceDns(int host)) {
            host(host).run("iptables -w -I INPUT -p udp --dport 53 -j DROP".split(" ")).orFail();
        }
        if (scene.change() instanceof Change.RemoveVpn(int host)) {
            ip(host, "link delete vpn");
            // Without this route, each call would take the default route and wait for seconds.
            for (int each : Scene.HOSTS) {
                ip(each, "route add unreachable %s/24".formatted(Network.VPN.address(0)));
            }
        }
        if (scene.change() instanceof Change.LoseAddresses(int host)) {
            ip(host, "address flush scope global");
            // Report the host as unreachable, as a router would. Otherwise each call to it would
            // wait for seconds.
            for (Network network : List.of(Network.LAN, Network.VPN)) {
                ip(Scene.otherThan(host), "route add unreachable " + network.address(host));
            }
        }
        for (Target target : scene.targets()) {
            if (scene.restarts(target) || !scene.isRunning(target, Round.AFTER)) {
                requireNonNull(targets.get(target)).kill();
            }
            if (scene.restarts(target)) {
                launch(target, erl.apply(target), Round.AFTER);
            }
        }
        awaitNodes();
    }

    private void launch(Target target, Erl erl, Round round) throws IOException {
        String flags = FRUGAL;
        if (target.binding() instanceof Target.Only(Network network)) {
            String address = network.address(target.host()).replace('.', ',');
            flags += " -kernel inet_dist_use_interface {%s}".formatted(address);
        }
        if (target.isMapped()) {
            // No epmd has port 1, so the node registers nowhere.
            flags += " -erl_epmd_port %d -epmd_port 1".formatted(target.port());
        }
        int port = scene.port(target, round);
        targets.put(target, launch(erl.at(port), target.host(), target.name(), port, flags));
    }

    /// @param erl gives the command for its `erl`
    Caller launchCaller(int host, Erl erl, String flags) throws IOException {
        callers++;
        String name = "c%d@h%d%s".formatted(callers, host, scene.hasLongNames() ? ".example" : "");
        int port = 9200 + callers;
        return new Caller(
                scene, launch(erl.at(port), host, name, port, FRUGAL + " -hidden " + flags));
    }

    /// The command for the `erl` of a node that listens at a port.
    interface Erl {
        List<String> at(int port);
    }

    private ErlangNode launch(List<String> erl, int host, String name, int port, String flags)
            throws IOException {
        String[] all = (flags + " " + SETUP_TIME).split(" +");
        ErlangNode node = ErlangNode.launchWith(erl, host(host), name, port, all);
        starting.add(node);
        return node;
    }

    /// Waits for all nodes that were launched.
    void awaitNodes() throws InterruptedException {
        for (ErlangNode node : starting) {
            node.awaitStart();
        }
        starting.clear();
    }

    void keepLogs(String name) throws IOException {
        hosts.keepLogs(name);
    }

    @Override
    public void close() throws IOException {
        hosts.close();
    }
}

package io.epmesh.chaos.programs;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A dnsmasq on the first host, which all hosts ask. It ends with its host.
public final class NameServer {
    /// A DNS name with an SRV record for each host, pointing to that host's [#port].
    public static final String SERVICE = "_epmesh._tcp.fleet.test";

    /// A DNS name that resolves to the first host, until [#point] changes it.
    public static final String SEED = "seed.fleet.test";

    private final Host host;
    private final Process process;

    public NameServer(Hosts hosts) throws IOException {
        host = hosts.host(1);
        assumeTrue(host.run("dnsmasq", "--version").exit() == 0, "dnsmasq is not installed");
        writeSeed(host);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "dnsmasq",
                                "--keep-in-foreground",
                                "--user=root",
                                "--pid-file=",
                                "--conf-file=/dev/null",
                                "--no-resolv",
                                "--no-hosts",
                                "--local=/test/",
                                "--log-queries",
                                "--log-facility=" + log(),
                                "--addn-hosts=" + host.directory().resolve("seed")));
        for (Host each : hosts.all()) {
            command.add("--host-record=%s.fleet.test,%s".formatted(each, each.address()));
            command.add("--srv-host=%s,%s.fleet.test,%d".formatted(SERVICE, each, port(each)));
            resolvConf(each, "nameserver " + host.address() + "\n");
        }
        process = host.process(command.toArray(String[]::new)).start();
        eventually().untilAsserted(() -> host.run("getent", "hosts", SEED).orFail());
    }

    /// Rewrites the `/etc/resolv.conf` of a host, also for its running processes.
    public static void resolvConf(Host host, String text) throws IOException {
        Path etc = Path.of("/etc/netns").resolve(host.entry().network().getFileName());
        Files.writeString(etc.resolve("resolv.conf"), text);
    }

    /// The port in a host's SRV record. Each host has a different one, as if a container scheduler
    /// had assigned it.
    public static int port(Host host) {
        return 20_000 + Integer.parseInt(host.name().substring(1));
    }

    public void point(Host seed) throws IOException {
        writeSeed(seed);
        host.signal("HUP", process);
    }

    /// The number of queries that dnsmasq has received.
    public long queries() throws IOException {
        return Files.readAllLines(log()).stream().filter(it -> it.contains("query[")).count();
    }

    private void writeSeed(Host seed) throws IOException {
        Files.writeString(host.directory().resolve("seed"), seed.address() + " " + SEED + "\n");
    }

    private Path log() {
        return host.directory().resolve("dns.log");
    }
}

package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Hosts that are network namespaces on one bridge, and the faults between them. They are within
/// the namespace that `bin/bench` made, so no packet leaves the machine. Used by one thread.
final class Lab {
    /// Limited by the addresses of the lab's /24 network.
    static final int MAX_HOSTS = 250;

    /// What hosts have sent so far.
    record Sent(long packets, long bytes) {}

    /// @param hosts how many, 1..[#MAX_HOSTS]
    Lab(int hosts) throws IOException, InterruptedException {
        run("ip link add br0 type bridge");
        run("ip link set br0 up");
        for (int i = 1; i <= hosts; i++) {
            run("ip netns add h" + i);
            run("ip link add v%d type veth peer name e0 netns h%d".formatted(i, i));
            run("ip link set v%d master br0 up".formatted(i));
            run("ip -n h%d link set lo up".formatted(i));
            run("ip -n h%d addr add 10.77.0.%d/24 dev e0".formatted(i, i));
            run("ip -n h%d link set e0 up".formatted(i));
        }
    }

    /// Hosts 1 to `count`. Each can run one program, which is killed when the host is closed.
    ///
    /// @param directory for the programs' logs
    List<LabHost> hosts(int count, Path directory) throws IOException, InterruptedException {
        List<LabHost> hosts = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            hosts.add(new LabHost(i, directory));
        }
        return hosts;
    }

    /// Takes a host's network link down.
    void unplug(LabHost host) throws IOException, InterruptedException {
        run("ip link set v%d down".formatted(host.number()));
    }

    /// Makes the hosts in `deaf` drop all packets from the hosts in `silent`.
    void dropPackets(List<LabHost> deaf, List<LabHost> silent)
            throws IOException, InterruptedException {
        for (LabHost each : deaf) {
            String sources = silent.stream().map(LabHost::address).collect(Collectors.joining(","));
            Machine.run(
                    each.inside(List.of("iptables", "-A", "INPUT", "-s", sources, "-j", "DROP")));
        }
    }

    /// Repairs all faults between hosts.
    void heal(List<LabHost> hosts) throws IOException, InterruptedException {
        for (LabHost each : hosts) {
            run("ip link set v%d up".formatted(each.number()));
            Machine.run(each.inside(List.of("iptables", "-F", "INPUT")));
        }
    }

    /// The total traffic that hosts 1 to `hosts` have sent so far.
    Sent sent(int hosts) throws IOException {
        long packets = 0;
        long bytes = 0;
        for (String line : Files.readAllLines(Path.of("/proc/thread-self/net/dev"))) {
            String[] fields = line.strip().split("[: ]+", -1);
            if (fields[0].matches("v\\d+") && Integer.parseInt(fields[0].substring(1)) <= hosts) {
                // Read the receive counters, because this is the bridge's end of the host's veth
                // pair.
                bytes += Long.parseLong(fields[1]);
                packets += Long.parseLong(fields[2]);
            }
        }
        return new Sent(packets, bytes);
    }

    private static void run(String command) throws IOException, InterruptedException {
        Machine.run(List.of(command.split(" ", -1)));
    }
}

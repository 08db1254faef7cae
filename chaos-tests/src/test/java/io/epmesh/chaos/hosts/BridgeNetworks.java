package io.epmesh.chaos.hosts;

import java.nio.file.Path;
import java.util.List;

/// Makes some test hosts act as containers behind another host's bridge. As with Docker, every
/// host's bridge uses the same subnet.
public final class BridgeNetworks {
    public static final String ALLOW = "register-allow = 172.17.0.0/16";

    private BridgeNetworks() {}

    /// Moves the containers from the test network to the host's bridge, with addresses starting at
    /// 172.17.0.2.
    public static void attach(Host host, Host... containers) {
        shell(
                host,
                """
                ip link add docker0 up type bridge
                ip address add 172.17.0.1/16 dev docker0
                """);
        for (int i = 0; i < containers.length; i++) {
            shell(containers[i], "ip link delete eth0");
            shell(
                    host,
                    "ip link add veth%d up master docker0 type veth peer name eth0 netns %s"
                            .formatted(i, containers[i].entry().network()));
            shell(
                    containers[i],
                    """
                    ip address add 172.17.0.%d/16 dev eth0
                    ip link set eth0 up
                    ip route add default via 172.17.0.1
                    """
                            .formatted(i + 2));
        }
    }

    /// Lets a host's containers reach other hosts, and publishes a port of the first one. The port
    /// is open on every interface, since any of them may answer ARP for the host's address.
    public static void publish(Host host, int port) {
        shell(
                host,
                """
                echo 1 > /proc/sys/net/ipv4/ip_forward
                iptables -w -t nat -A POSTROUTING -s 172.17.0.0/16 -o eth0 -j MASQUERADE
                iptables -w -t nat -A PREROUTING -d %s -p tcp --dport %d -j DNAT --to 172.17.0.2
                """
                        .formatted(host.address(), port));
    }

    /// The command for an `erl` with the client, in a container.
    public static List<String> erl(Path ebin) {
        return List.of(
                "env",
                "EPMESH_PEER=172.17.0.1",
                "erl",
                "-pa",
                ebin.toString(),
                "-epmd_module",
                "epmesh_epmd");
    }

    public static void shell(Host host, String script) {
        host.run("sh", "-ec", script).orFail();
    }
}

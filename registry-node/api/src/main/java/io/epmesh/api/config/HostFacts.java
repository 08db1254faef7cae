package io.epmesh.api.config;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.HostName;
import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.ResolvConf;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Facts about this host from which defaults are derived. DNS is not queried, because it could
/// delay startup by seconds.
///
/// @param names host names as nodes of this host use them, short one first
/// @param addresses this host's addresses beyond loopback and link-local, main one first
/// @param hostsFile addresses by name, from the hosts file
/// @param stateDir where epmesh keeps the state of this user
public record HostFacts(
        List<String> names,
        List<InetAddress> addresses,
        Map<String, List<InetAddress>> hostsFile,
        Path stateDir) {
    private static final int MAX_ALIASES = 16;

    /// 127.0.0.1 and ::1. Many names resolve to these addresses, so they cannot identify the
    /// virtual host of the `mesh-host` setting.
    private static final Set<InetAddress> SHARED_LOOPBACKS =
            Set.of(Addresses.LOOPBACK_V4, Addresses.LOOPBACK_V6);

    public HostFacts {
        names = List.copyOf(names);
        addresses = List.copyOf(addresses);
        hostsFile = Map.copyOf(hostsFile);
    }

    /// A name's loopback addresses in the hosts file, except the shared ones.
    List<InetAddress> dedicatedLoopbacks(String name) {
        return hostsFile.getOrDefault(name, List.of()).stream()
                .filter(InetAddress::isLoopbackAddress)
                .filter(address -> !SHARED_LOOPBACKS.contains(address))
                .toList();
    }

    public static HostFacts read(Map<String, String> environment) {
        String host = HostName.read();
        List<HostsLine> hostsFile = HostsLine.read(HostsLine.SYSTEM_FILE);
        return new HostFacts(
                names(host, hostsFile, ResolvConf.read()),
                OwnAddresses.nonLoopback(),
                addressesByName(hostsFile),
                stateDir(
                        System.getProperty("user.name", ""),
                        System.getProperty("user.home", ""),
                        environment));
    }

    /// {@return the current [#names]}
    public static List<String> readNames() {
        return names(HostName.read(), HostsLine.read(HostsLine.SYSTEM_FILE), ResolvConf.read());
    }

    /// {@return a value that changes when the sources of [#names] change} Polling this is cheaper
    /// than reading the names, because `/etc/hosts` may be long.
    public static List<Object> namesVersion() {
        return List.of(
                HostName.read(),
                ResolvConf.FILE.toFile().lastModified(),
                HostsLine.SYSTEM_FILE.toFile().lastModified());
    }

    /// The host parts that nodes may use here. Erlang builds a long one from the host name and the
    /// resolver's domain, and the hosts file may list other fully qualified names.
    static List<String> names(String host, List<HostsLine> hostsFile, ResolvConf resolver) {
        String shortName = host.contains(".") ? host.substring(0, host.indexOf('.')) : host;
        Set<String> names = new LinkedHashSet<>(List.of(shortName, host));
        if (!host.contains(".")) {
            resolver.domain()
                    .or(() -> resolver.search().stream().findFirst())
                    .filter(domain -> domain.matches("[A-Za-z0-9.-]*[A-Za-z0-9]"))
                    .ifPresent(domain -> names.add(host + "." + domain));
            hostsFile.stream()
                    .flatMap(line -> line.names().stream())
                    .filter(name -> name.startsWith(host + ".") && name.matches("[\\w.-]{1,200}"))
                    .distinct()
                    .limit(MAX_ALIASES)
                    .forEach(names::add);
        }
        return List.copyOf(names);
    }

    static Path stateDir(String user, String home, Map<String, String> environment) {
        if (user.equals("root")) {
            return Path.of("/var/lib/epmesh");
        }
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        // The XDG specification says to ignore relative paths.
        return state.startsWith("/")
                ? Path.of(state, "epmesh")
                : Path.of(home, ".local", "state", "epmesh");
    }

    static Map<String, List<InetAddress>> addressesByName(List<HostsLine> hostsFile) {
        Map<String, List<InetAddress>> byName = new HashMap<>();
        for (HostsLine line : hostsFile) {
            for (String name : line.names()) {
                byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(line.address());
            }
        }
        return byName;
    }
}

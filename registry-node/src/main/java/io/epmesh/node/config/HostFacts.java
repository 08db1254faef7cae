package io.epmesh.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.system.HostName;
import io.epmesh.base.system.OwnAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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

    static final Path ETC_HOSTS = Path.of("/etc/hosts");
    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

    /// Loopback addresses that many names share, so they cannot identify the mesh host.
    private static final Set<InetAddress> SHARED_LOOPBACKS =
            Set.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));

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
        return new HostFacts(
                names(host, lines(ETC_HOSTS), lines(RESOLV_CONF)),
                OwnAddresses.nonLoopback(),
                addressesByName(lines(ETC_HOSTS)),
                stateDir(
                        System.getProperty("user.name", ""),
                        System.getProperty("user.home", ""),
                        environment));
    }

    /// The host parts that nodes may use here. Erlang builds a long one from the host name and the
    /// resolver's domain, and the hosts file may list other fully qualified names.
    static List<String> names(String host, List<String> hostsFile, List<String> resolvConf) {
        String shortName = host.contains(".") ? host.substring(0, host.indexOf('.')) : host;
        Set<String> names = new LinkedHashSet<>(List.of(shortName, host));
        if (!host.contains(".")) {
            words(resolvConf)
                    .filter(words -> words.length > 1)
                    .filter(words -> words[0].equals("domain") || words[0].equals("search"))
                    .findFirst()
                    .filter(words -> words[1].matches("[A-Za-z0-9.-]*[A-Za-z0-9]"))
                    .ifPresent(words -> names.add(host + "." + words[1]));
            words(hostsFile)
                    .flatMap(words -> Stream.of(words).skip(1))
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

    /// Skips lines without a valid address, as the resolver does.
    static Map<String, List<InetAddress>> addressesByName(List<String> hostsFile) {
        Map<String, List<InetAddress>> byName = new HashMap<>();
        for (String[] words : words(hostsFile).toList()) {
            Optional<InetAddress> address = Syntax.literal(words[0]);
            for (int i = 1; i < words.length && address.isPresent(); i++) {
                byName.computeIfAbsent(words[i], _ -> new ArrayList<>()).add(address.get());
            }
        }
        return byName;
    }

    private static Stream<String[]> words(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .map(line -> line.split("\\s+"));
    }

    /// Reads a system file leniently. It only supplies defaults, so it may be missing or
    /// unreadable, and its comments may be in any encoding.
    static List<String> lines(Path path) {
        try {
            return new String(Files.readAllBytes(path), UTF_8).lines().toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}

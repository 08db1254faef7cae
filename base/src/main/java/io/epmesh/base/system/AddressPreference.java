package io.epmesh.base.system;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Chooses, among several addresses of this host, the address that other hosts are most likely to
/// reach. The choice uses the kernel's routing table, and sends no packets.
///
/// @param kept addresses of this host on which other hosts are known to rely
/// @param seeds the hosts to join; may include this host
/// @param others further hosts of the mesh
/// @param inUse the addresses that are used now. They win among equally reachable candidates, so
///   that adding an address to the host does not change the choice
public record AddressPreference(
        List<InetAddress> kept,
        List<InetAddress> seeds,
        List<InetAddress> others,
        List<InetAddress> inUse) {
    /// The preference while nothing is known about other hosts.
    public static final AddressPreference NONE =
            new AddressPreference(List.of(), List.of(), List.of(), List.of());

    /// The maximum number of hosts to consider from each list. Each host costs a route lookup every
    /// few seconds.
    private static final int MAX_HOSTS = 8;

    private static final int IPV6_NETWORK_BYTES = 8;
    private static final int TEMPORARY_OR_DEPRECATED = 0x01 | 0x20;

    /// The default names of the interfaces for containers and virtual machines.
    private static final Pattern GUEST_INTERFACES =
            Pattern.compile(
                    "(docker|podman|cni|flannel|cilium|kube-|virbr|lx[cd]br|incusbr).*|br-\\p{XDigit}{12}");

    /// The network interface to which an address is assigned.
    ///
    /// @param rank the address's priority on that interface; 0, the best, for the primary address
    private record Assignment(String device, int rank) {
        static final Assignment GONE = new Assignment("", Integer.MAX_VALUE);
    }

    /// {@return the best of `candidates`, a non-empty list of this host's addresses}
    public InetAddress best(List<InetAddress> candidates) {
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        Map<InetAddress, Assignment> own = assignments();
        List<InetAddress> toSeeds = sources(seeds, own);
        List<InetAddress> toOthers = sources(others, own);
        List<InetAddress> byDefault = sources(List.of(OwnAddresses.DEFAULT_ROUTE_TARGET), own);
        List<InetAddress> listed =
                onRoute(candidates, toSeeds, own).stream().filter(seeds::contains).toList();
        return candidates.stream()
                .min(
                        Comparator.comparing((InetAddress it) -> it instanceof Inet6Address)
                                .thenComparing(it -> !kept.contains(it))
                                .thenComparing(it -> !listed.contains(it))
                                .thenComparing(it -> !isAmong(it, toSeeds))
                                .thenComparing(it -> !isAmong(it, toOthers))
                                .thenComparing(
                                        it -> GUEST_INTERFACES.matcher(device(it, own)).matches())
                                .thenComparing(it -> !inUse.contains(it))
                                .thenComparing(it -> !byDefault.contains(it))
                                .thenComparingInt(
                                        it -> own.getOrDefault(it, Assignment.GONE).rank())
                                .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned))
                .orElseThrow();
    }

    /// {@return the interface of an address, if it is one for containers or virtual machines}
    public static Optional<String> guestInterface(InetAddress address) {
        return OwnAddresses.interfaceOf(address).filter(GUEST_INTERFACES.asMatchPredicate());
    }

    private static List<InetAddress> onRoute(
            List<InetAddress> candidates,
            List<InetAddress> sources,
            Map<InetAddress, Assignment> own) {
        List<String> devices = sources.stream().map(it -> device(it, own)).toList();
        List<InetAddress> found =
                candidates.stream().filter(it -> devices.contains(device(it, own))).toList();
        return found.isEmpty() ? candidates : found;
    }

    private static String device(InetAddress address, Map<InetAddress, Assignment> own) {
        return own.getOrDefault(address, Assignment.GONE).device();
    }

    private static List<InetAddress> sources(
            List<InetAddress> hosts, Map<InetAddress, Assignment> own) {
        return hosts.stream()
                .filter(it -> !it.isLoopbackAddress() && !own.containsKey(it))
                .limit(MAX_HOSTS)
                .flatMap(it -> OwnAddresses.sourceTo(it).stream())
                .toList();
    }

    /// Whether `address` is one of the source addresses that the kernel chose. For IPv6, being in
    /// the same /64 network is enough, because the kernel prefers temporary and new addresses as
    /// sources.
    private static boolean isAmong(InetAddress address, List<InetAddress> sources) {
        return sources.stream()
                .anyMatch(it ->
                        it.equals(address)
                                || Arrays.mismatch(it.getAddress(), address.getAddress())
                                        >= IPV6_NETWORK_BYTES);
    }

    private static Map<InetAddress, Assignment> assignments() {
        Map<InetAddress, Assignment> own = new HashMap<>();
        Map<String, Integer> ipv6 = ipv6Ranks();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                int next = 0;
                // The kernel lists the primary IPv4 address first, and Java reverses that list.
                for (InetAddress address : each.inetAddresses().toList().reversed()) {
                    int rank =
                            address instanceof Inet4Address
                                    ? next++
                                    : ipv6.getOrDefault(
                                            HexFormat.of().formatHex(address.getAddress()), 0);
                    own.put(address, new Assignment(each.getName(), rank));
                }
            }
        } catch (SocketException _) {
            // an interface has just been removed, and the caller chooses again soon
        }
        return own;
    }

    /// Ranks this host's IPv6 addresses, keyed by their hex form; a lower rank is better. IPv6 has
    /// no primary address, so this demotes temporary addresses and probable floating (failover)
    /// addresses, which usually have prefix length 128 or are marked as deprecated.
    private static Map<String, Integer> ipv6Ranks() {
        Map<String, Integer> ranks = new HashMap<>();
        try {
            for (String line :
                    Files.readAllLines(
                            Path.of("/proc/self/net/if_inet6"), StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(" +", -1); // address, index, prefix, scope, flags
                boolean isTransient =
                        (Integer.parseInt(fields[4], 16) & TEMPORARY_OR_DEPRECATED) != 0;
                ranks.put(fields[0], (isTransient ? 2 : 0) + (fields[2].equals("80") ? 1 : 0));
            }
        } catch (IOException _) {
            // this system is not Linux, or has no IPv6
        }
        return ranks;
    }
}

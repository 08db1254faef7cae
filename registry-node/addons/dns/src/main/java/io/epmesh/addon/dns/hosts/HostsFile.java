package io.epmesh.addon.dns.hosts;

import io.epmesh.api.config.HostAliases;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.HostsLine;
import io.epmesh.core.lookup.DomainNames;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The content of the hosts file that nodes read. Treat it as immutable.
///
/// Erlang also answers reverse lookups from this file, with the first name that it finds for an
/// address.
///
/// @param hosts by name in lower case; of several with one address, the first is its reverse name
public record HostsFile(SequencedMap<String, Host> hosts) {
    public static final HostsFile EMPTY = new HostsFile(new LinkedHashMap<>());

    private static final String HEADER =
            "# Hosts of the mesh that the system does not resolve. epmesh writes this file.\n";

    private static final List<InetAddress> LOCALHOST =
            List.of(Addresses.LOOPBACK_V4, Addresses.LOOPBACK_V6);

    /// A name with its addresses.
    ///
    /// @param name in the letter case that its nodes use
    public record Host(String name, List<InetAddress> addresses) {
        boolean hasAlias() {
            return addresses.stream().anyMatch(HostAliases::isAlias);
        }
    }

    /// Parses a hosts file that epmesh wrote, and skips invalid lines.
    public static HostsFile parse(String text) {
        SequencedMap<String, Host> hosts = new LinkedHashMap<>();
        for (HostsLine line : HostsLine.parse(text)) {
            String name = line.names().getFirst();
            if (line.names().size() == 1 && DomainNames.isHostName(name)) {
                add(hosts, name, line.address());
            }
        }
        return new HostsFile(hosts);
    }

    /// Adds an address to those of a name.
    static void add(Map<String, Host> hosts, String name, InetAddress address) {
        hosts.computeIfAbsent(DomainNames.lower(name), _ -> new Host(name, new ArrayList<>()))
                .addresses()
                .add(address);
    }

    /// Returns the addresses of `name`, which must be in lower case; empty if the file does not
    /// list it.
    public List<InetAddress> addresses(String name) {
        Host host = hosts.get(name);
        return host == null ? List.of() : host.addresses();
    }

    /// {@return the hosts that match, in the same order}
    HostsFile filter(Predicate<Host> wanted) {
        SequencedMap<String, Host> kept = new LinkedHashMap<>(hosts);
        kept.values().removeIf(wanted.negate());
        return new HostsFile(kept);
    }

    /// Renders the file. Lines are sorted by name except where their order affects Erlang's
    /// answers, so that the text stays the same when the peer restarts.
    String text() {
        return text(HEADER);
    }

    /// @param header the comment line at the top of the file
    String text(String header) {
        Set<InetAddress> named = new HashSet<>();
        List<Host> first = new ArrayList<>();
        List<Host> others = new ArrayList<>();
        hosts.values().forEach(it -> (named.addAll(it.addresses()) ? first : others).add(it));
        StringBuilder text = new StringBuilder(header);
        // Peers on one machine use loopback addresses, which must still map back to localhost.
        LOCALHOST.stream().filter(named::contains).forEach(it -> line(text, it, "localhost"));
        first.sort(Comparator.comparing(Host::name));
        others.sort(Comparator.comparing(Host::name));
        Map<InetAddress, Long> ranks = ranks();
        Stream.concat(first.stream(), others.stream())
                .flatMap(host -> host.addresses().stream().map(it -> Map.entry(it, host.name())))
                .sorted(Comparator.comparing(it -> ranks.getOrDefault(it.getKey(), 0L)))
                .forEach(it -> line(text, it.getKey(), it.getValue()));
        return text.toString();
    }

    /// Ranks each address by its position among a host's addresses of the same family, taking the
    /// highest position over all hosts. Lines are sorted by this rank, because Erlang orders the
    /// addresses of a name by where each address first appears in the file, even on another name's
    /// line.
    private Map<InetAddress, Long> ranks() {
        Map<InetAddress, Long> ranks = new HashMap<>();
        for (Host host : hosts.values()) {
            for (InetAddress address : host.addresses()) {
                long preferred =
                        host.addresses().stream()
                                .takeWhile(it -> !it.equals(address))
                                .filter(address.getClass()::isInstance)
                                .count();
                ranks.merge(address, preferred, Math::max);
            }
        }
        return ranks;
    }

    private static void line(StringBuilder text, InetAddress address, String name) {
        text.append(NetUtil.bytesToIpAddress(address.getAddress()));
        text.append(' ').append(name).append('\n');
    }
}

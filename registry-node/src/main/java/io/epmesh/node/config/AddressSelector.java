package io.epmesh.node.config;

import io.epmesh.base.system.OwnAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An item of `gossip-address` or `advertise`: an address, an interface or a network.
public sealed interface AddressSelector {
    /// One address, whether or not this host has it.
    record Fixed(InetAddress address) implements AddressSelector {}

    /// The addresses of an interface.
    record Interface(String name) implements AddressSelector {}

    /// This host's addresses in a network.
    record Network(Subnet subnet) implements AddressSelector {}

    /// Selects one of the addresses that match now; empty if none does.
    ///
    /// @param inUse are preferred, so that an additional address moves nothing
    default Optional<InetAddress> select(List<InetAddress> inUse) {
        return switch (this) {
            case Fixed(InetAddress address) -> Optional.of(address);
            case Interface(String name) ->
                    best(OwnAddresses.ofInterfaces(name::equals).stream(), inUse);
            case Network(Subnet subnet) ->
                    best(
                            OwnAddresses.ofInterfaces(_ -> true).stream()
                                    .filter(subnet::contains)
                                    .filter(it ->
                                            it.isLoopbackAddress()
                                                    == subnet.base().isLoopbackAddress()),
                            inUse);
        };
    }

    /// Selects an address for each item, and keeps the first of each family. Empty unless all items
    /// match.
    static Optional<List<InetAddress>> selectAll(
            List<AddressSelector> items, List<InetAddress> inUse) {
        List<InetAddress> selected = new ArrayList<>();
        for (AddressSelector item : items) {
            Optional<InetAddress> match = item.select(inUse);
            if (match.isEmpty()) {
                return Optional.empty();
            }
            if (selected.stream().noneMatch(match.get().getClass()::isInstance)) {
                selected.add(match.get());
            }
        }
        return Optional.of(List.copyOf(selected));
    }

    /// Whether a setting names an interface or a network in which this host has no address now.
    static boolean lacksMatch(Setting setting) {
        return Stream.of(ConfigurationKey.GOSSIP_ADDRESS, ConfigurationKey.ADVERTISE)
                        .anyMatch(it -> it.key().equals(setting.key()))
                && Syntax.ADVERTISED
                        .read(setting.value())
                        .filter(items -> selectAll(items, List.of()).isEmpty())
                        .isPresent();
    }

    /// IPv4 comes before IPv6, then an address in use, then the lowest.
    private static Optional<InetAddress> best(
            Stream<InetAddress> matches, List<InetAddress> inUse) {
        return matches.min(
                Comparator.comparing((InetAddress it) -> it instanceof Inet6Address)
                        .thenComparing(it -> !inUse.contains(it))
                        .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned));
    }
}

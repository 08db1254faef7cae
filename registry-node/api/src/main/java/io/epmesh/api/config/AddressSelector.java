package io.epmesh.api.config;

import io.epmesh.base.system.AddressPreference;
import io.epmesh.base.system.OwnAddresses;
import java.net.InetAddress;
import java.util.ArrayList;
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

    /// {@return the addresses that match now}
    default List<InetAddress> matches() {
        return switch (this) {
            case Fixed(InetAddress address) -> List.of(address);
            case Interface(String name) -> OwnAddresses.ofInterfaces(name::equals);
            case Network(Subnet subnet) ->
                    OwnAddresses.ofInterfaces(_ -> true).stream()
                            .filter(subnet::contains)
                            .filter(it ->
                                    it.isLoopbackAddress() == subnet.base().isLoopbackAddress())
                            .toList();
        };
    }

    /// Selects one of the addresses that match now; empty if none does.
    default Optional<InetAddress> select(AddressPreference preference) {
        List<InetAddress> matches = matches();
        return matches.isEmpty() ? Optional.empty() : Optional.of(preference.best(matches));
    }

    /// Selects an address for each item, and keeps the first IPv4 and the first IPv6 address.
    /// Returns empty if any item matches no address.
    static Optional<List<InetAddress>> selectAll(
            List<AddressSelector> items, AddressPreference preference) {
        List<InetAddress> selected = new ArrayList<>();
        for (AddressSelector item : items) {
            Optional<InetAddress> match = item.select(preference);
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
                        .filter(items -> items.stream().anyMatch(it -> it.matches().isEmpty()))
                        .isPresent();
    }
}

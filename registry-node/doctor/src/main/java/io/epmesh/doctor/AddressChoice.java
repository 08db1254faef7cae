package io.epmesh.doctor;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Reports which addresses a running peer has selected where a setting names an interface or a
/// network. The choice depends on the peer's runtime state, so the settings alone do not show it.
record AddressChoice(Configuration configuration, PortOccupant occupant) {
    private static final int MAX_SHOWN = 8;

    /// The configuration with the address on which the peer gossips.
    Configuration effective() {
        return gossip().map(it -> configuration.movedTo(it, OwnAddresses.nonLoopback()))
                .orElse(configuration);
    }

    /// Names each address that was selected among several.
    void report(CheckResults results) {
        gossip().ifPresent(it -> report(ConfigurationKey.GOSSIP_ADDRESS, it, results));
        occupant.self().stream()
                .flatMap(it -> it.advertise().stream())
                .flatMap(it -> Addresses.parseRemote(it).stream())
                .forEach(it -> report(ConfigurationKey.ADVERTISE, it, results));
    }

    private void report(ConfigurationKey key, InetAddress selected, CheckResults results) {
        List<InetAddress> matches =
                configuration.selectors(key).stream()
                        .flatMap(it -> it.matches().stream())
                        .filter(selected.getClass()::isInstance)
                        .distinct()
                        .toList();
        if (matches.size() > 1 && matches.contains(selected)) {
            String others =
                    matches.stream()
                            .filter(it -> !it.equals(selected))
                            .limit(MAX_SHOWN)
                            .map(Addresses::text)
                            .collect(Collectors.joining(", "));
            results.note(
                    key.key(),
                    "%s selects %s, and also matches %s"
                            .formatted(configuration.value(key), Addresses.text(selected), others),
                    "if other hosts cannot reach the selected address, set %s to another one, or to a smaller network"
                            .formatted(key.key()));
        }
    }

    private Optional<InetAddress> gossip() {
        return occupant.self()
                .filter(_ -> configuration.gossip().advertised().isEmpty())
                .filter(_ -> !configuration.selectors(ConfigurationKey.GOSSIP_ADDRESS).isEmpty())
                .flatMap(it -> HostPort.parseAddress(it.gossipAddress()))
                .map(InetSocketAddress::getAddress);
    }
}

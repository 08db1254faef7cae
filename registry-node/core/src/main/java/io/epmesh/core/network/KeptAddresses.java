package io.epmesh.core.network;

import io.epmesh.api.config.AddressSelector;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.AddressPreference;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerEntry;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Preserves a peer's addresses across an upgrade from a version that selected them differently
/// from [AddressPreference]. The old addresses are kept because firewalls and the `join` settings
/// of other hosts may name them. An instance serves one configuration key, `gossip-address` or
/// `advertise`. All methods block.
///
/// The file `KEY.kept` has the value of the key, and then one address a line, usually none.
/// Versions up to 0.3.0 saved no address, so a peer without that file asks the peers that it knew
/// before.
record KeptAddresses(Configuration configuration, ConfigurationKey key) {
    private static final System.Logger LOG = System.getLogger(KeptAddresses.class.getName());
    private static final int MAX_ASKED = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    Path file() {
        return configuration.dataDir().resolve(key.key() + ".kept");
    }

    /// Returns the addresses to keep: from the file, from another peer, or as a last resort by
    /// guessing.
    ///
    /// @param met the hosts of the peers that were known before this start
    List<InetAddress> load(PeerId self, List<InetAddress> met) {
        try {
            if (Files.exists(file())) {
                List<String> lines = Files.readAllLines(file());
                return lines.indexOf(configuration.value(key)) == 0
                        ? parse(lines.subList(1, lines.size()))
                        : List.of();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "{0}: cannot read {1}: {2}", key.key(), file(), e.toString());
        }
        List<List<InetAddress>> matches =
                configuration.selectors(key).stream().map(AddressSelector::matches).toList();
        if (met.isEmpty() || matches.stream().allMatch(it -> it.size() == 1)) {
            return List.of();
        }
        // With gossip-advertise set, as behind NAT, other peers do not know this peer's listen
        // address, so asking them is useless.
        boolean isPublished =
                key == ConfigurationKey.ADVERTISE || configuration.gossip().advertised().isEmpty();
        return met.stream()
                .limit(isPublished ? MAX_ASKED : 0)
                .flatMap(host -> ask(host, self).stream())
                .findFirst()
                .map(this::addresses)
                .orElseGet(() -> guess(matches, met));
    }

    private List<InetAddress> guess(List<List<InetAddress>> matches, List<InetAddress> met) {
        LOG.log(
                Level.WARNING,
                "{0}: no other peer can say which address this one had before, so it assumes the"
                        + " lowest match. Set {0} if that is wrong",
                key.key());
        return matches.stream().flatMap(it -> lowest(it, met).stream()).toList();
    }

    /// Asks the peer on `host` for its record of this peer. The answer is not authenticated, but it
    /// can only select among the addresses that the setting matches.
    private Optional<PeerEntry> ask(InetAddress host, PeerId self) {
        try (MeshClient client =
                MeshClient.connect(host.getHostAddress(), configuration.epmd().port(), TIMEOUT)) {
            return client.peers().stream()
                    .filter(it -> !it.self() && it.id().equals(self.toString()))
                    .filter(it -> !it.gossipAddress().isEmpty())
                    .findAny();
        } catch (MeshClientException e) {
            LOG.log(
                    Level.INFO,
                    "{0}: cannot ask {1} for the former address of this peer: {2}",
                    key.key(),
                    Addresses.text(host),
                    e.getMessage());
            return Optional.empty();
        }
    }

    private List<InetAddress> addresses(PeerEntry self) {
        return key == ConfigurationKey.ADVERTISE
                ? parse(self.advertise())
                : HostPort.parseAddress(self.gossipAddress())
                        .map(InetSocketAddress::getAddress)
                        .stream()
                        .toList();
    }

    /// Selects an address as versions up to 0.3.0 did: the lowest, with IPv4 first. Interfaces
    /// without a network path to a known peer are skipped.
    private static Optional<InetAddress> lowest(List<InetAddress> matches, List<InetAddress> met) {
        return AddressPreference.onRoute(matches, met).stream()
                .min(
                        Comparator.comparing((InetAddress it) -> it instanceof Inet6Address)
                                .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned));
    }

    private static List<InetAddress> parse(List<String> literals) {
        return literals.stream().flatMap(it -> Addresses.parseRemote(it).stream()).toList();
    }

    /// Writes the file. A failure is only logged, because without the file the next start asks the
    /// other peers again.
    void save(List<InetAddress> addresses) {
        String text =
                addresses.stream()
                        .map(it -> Addresses.text(it) + "\n")
                        .collect(Collectors.joining("", configuration.value(key) + "\n", ""));
        try {
            if (!Files.exists(file()) || !Files.readString(file()).equals(text)) {
                AtomicFile.write(file(), text);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "{0}: cannot write {1}: {2}", key.key(), file(), e.toString());
        }
    }
}

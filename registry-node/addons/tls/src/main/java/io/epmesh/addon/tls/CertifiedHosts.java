package io.epmesh.addon.tls;

import io.epmesh.api.config.Configuration;
import io.epmesh.base.network.Addresses;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The host names and addresses that this host's node certificate must cover, because nodes may use
/// them after the `@`. Immutable.
///
/// @param all names and address literals, in lower case and without duplicates
record CertifiedHosts(List<String> all) {
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /// Matches the names that may go into a certificate: ASCII only, and no wildcards.
    private static final Pattern CERTIFIABLE = Pattern.compile("[a-z0-9_.:-]+");

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

    /// @param addresses those of the host's interfaces
    static CertifiedHosts of(Configuration configuration, List<InetAddress> addresses) {
        return of(
                Stream.of(
                                configuration.host().names().stream(),
                                configuration.relay().meshAddresses().values().stream()
                                        .flatMap(List::stream)
                                        .sorted(),
                                Stream.concat(
                                                configuration.host().advertise().stream(),
                                                addresses.stream())
                                        .map(Addresses::unscoped))
                        .flatMap(hosts -> hosts));
    }

    /// Normalises the hosts and adds loopback. Erlang compares a certificate's names as text, so an
    /// IPv6 address is also listed in its compressed form.
    static CertifiedHosts of(Stream<String> hosts) {
        return new CertifiedHosts(
                Stream.concat(hosts, LOOPBACK.stream())
                        .map(host -> host.toLowerCase(Locale.ROOT))
                        .flatMap(host -> Stream.of(host, Addresses.compress(host)))
                        .filter(CERTIFIABLE.asMatchPredicate())
                        .distinct()
                        .toList());
    }

    /// Whether an existing certificate for `certified` is still suitable. Extra addresses in it are
    /// tolerated: a peer often starts before the network is up, and if it issued a certificate
    /// without those addresses, nodes would cache that for minutes.
    boolean areServedBy(Set<String> certified) {
        return certified.containsAll(all)
                && certified.stream()
                        .allMatch(host -> all.contains(host) || ADDRESS.matcher(host).matches());
    }
}

package io.epmesh.node.tls;

import io.epmesh.base.network.Addresses;
import io.epmesh.node.config.Configuration;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The host parts that this host's nodes may have. Immutable.
///
/// @param all names and address literals, in lower case and without duplicates
record CertifiedHosts(List<String> all) {
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /// A certificate holds only ASCII, and must not get a wildcard.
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
                                        .map(it -> it.getHostAddress().replaceFirst("%.*", "")))
                        .flatMap(hosts -> hosts));
    }

    /// Erlang compares text, so an IPv6 address is also listed in its usual short form.
    static CertifiedHosts of(Stream<String> hosts) {
        return new CertifiedHosts(
                Stream.concat(hosts, LOOPBACK.stream())
                        .map(host -> host.toLowerCase(Locale.ROOT))
                        .flatMap(host -> Stream.of(host, Addresses.compress(host)))
                        .filter(CERTIFIABLE.asMatchPredicate())
                        .distinct()
                        .toList());
    }

    /// Whether a certificate for `certified` can stay. It may have further addresses: a peer often
    /// starts before the network, and nodes would cache a certificate without them for minutes.
    boolean areServedBy(Set<String> certified) {
        return certified.containsAll(all)
                && certified.stream()
                        .allMatch(host -> all.contains(host) || ADDRESS.matcher(host).matches());
    }
}

package io.epmesh.core.lookup;

import io.epmesh.base.network.Addresses;
import io.epmesh.names.FullName;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Converts between host names, addresses and names in DNS.
public final class DomainNames {
    /// The domain in which applications discover their nodes.
    public static final String MESH_ZONE = "epmesh.internal";

    private static final int MAX_LENGTH = 253;
    private static final int MAX_LABEL_LENGTH = 63;
    private static final Pattern NUMERIC = Pattern.compile("(?i)((\\d++|0x[0-9a-f]*+)(\\.|$))++");

    private DomainNames() {}

    public static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /// Whether a text is a valid DNS name, and not an address. This runs for each host of the mesh,
    /// so it avoids regular expressions.
    public static boolean isValid(String name) {
        int label = 0;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean fits = c < 0x80 && (Character.isLetterOrDigit(c) || c == '-' || c == '_');
            if (c == '.' ? label == 0 : !fits || label == MAX_LABEL_LENGTH) {
                return false;
            }
            label = c == '.' ? 0 : label + 1;
        }
        return label > 0 && name.length() <= MAX_LENGTH && Addresses.parse(name).isEmpty();
    }

    /// Whether a host part is a DNS name that other hosts can look up. Loopback names are not, and
    /// neither are numeric names such as `10` and `0x7f.1`, which resolvers read as addresses.
    public static boolean isHostName(String name) {
        return isValid(name)
                && !(Character.isDigit(name.charAt(0)) && NUMERIC.matcher(name).matches())
                && !new FullName("any", lower(name)).hasLoopbackHost();
    }

    public static boolean isInMeshZone(String name) {
        return name.endsWith("." + MESH_ZONE) || name.equals(MESH_ZONE);
    }

    /// Orders the names of a host for reverse lookups. RabbitMQ builds node names from the answer,
    /// so host parts that nodes use come first. Among these, the peer's own names win, then longer
    /// names, which RabbitMQ can shorten.
    public static Stream<String> byPreference(Stream<String> ofNodes, List<String> ofPeer) {
        Comparator<String> preferred =
                Comparator.<String, Boolean>comparing(ofPeer::contains)
                        .thenComparingInt(String::length)
                        .reversed();
        return Stream.concat(ofNodes.sorted(preferred), ofPeer.stream())
                .filter(DomainNames::isHostName)
                .distinct();
    }

    public static String firstLabel(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? name : name.substring(0, dot);
    }

    /// An address as one label: `10-0-0-2`.
    public static String label(InetAddress address) {
        return NetUtil.bytesToIpAddress(address.getAddress()).replace('.', '-').replace(':', '-');
    }

    public static Optional<InetAddress> fromLabel(String label) {
        return Addresses.parse(label.replace('-', '.'))
                .or(() -> Addresses.parse(label.replace('-', ':')));
    }
}

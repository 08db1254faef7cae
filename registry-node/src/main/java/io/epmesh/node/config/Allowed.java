package io.epmesh.node.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Which other hosts may do something.
///
/// @param any whether all may
/// @param peers whether the hosts of the mesh's peers may
/// @param subnets others that may
public record Allowed(boolean any, boolean peers, List<Subnet> subnets) {
    /// Only this host.
    public static final Allowed LOCAL = new Allowed(false, false, List.of());

    /// All hosts.
    public static final Allowed ANY = new Allowed(true, false, List.of());

    public Allowed {
        subnets = List.copyOf(subnets);
    }

    /// {@return whether an address is allowed even if it is not a peer's}
    ///
    /// @param address any
    public boolean contains(InetAddress address) {
        return any || subnets.stream().anyMatch(subnet -> subnet.contains(address));
    }

    /// Reads the words of a list. `local` adds nothing, as this host always may.
    ///
    /// @param peersAllowed whether `peers` is one of the words
    static Optional<Allowed> parse(List<String> words, boolean peersAllowed) {
        boolean peers = false;
        List<Subnet> subnets = new ArrayList<>();
        for (String word : words) {
            if (peersAllowed && word.equals("peers")) {
                peers = true;
            } else if (!word.equals("local")) {
                Optional<Subnet> subnet = Subnet.parse(word);
                if (subnet.isEmpty()) {
                    return Optional.empty();
                }
                subnets.add(subnet.get());
            }
        }
        return Optional.of(new Allowed(false, peers, subnets));
    }
}

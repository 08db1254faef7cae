package io.epmesh.api.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An allow list of remote hosts. This host is always allowed.
///
/// @param any whether all hosts are allowed
/// @param peers whether the hosts of the mesh's peers are allowed
/// @param mapped whether the addresses to which mappings lead are allowed
public record Allowed(boolean any, boolean peers, boolean mapped, List<Subnet> subnets) {
    public static final Allowed LOCAL = new Allowed(false, false, false, List.of());

    public static final Allowed ANY = new Allowed(true, false, false, List.of());

    public Allowed {
        subnets = List.copyOf(subnets);
    }

    /// {@return whether `any` or `subnets` allows an address} The caller must check `peers` and
    /// `mapped` separately.
    public boolean contains(InetAddress address) {
        return any || subnets.stream().anyMatch(subnet -> subnet.contains(address));
    }

    /// Parses the items of a list. The item `local` is accepted and adds nothing.
    ///
    /// @param knowsMesh whether `peers` and `mapped` are valid items
    static Optional<Allowed> parse(List<String> words, boolean knowsMesh) {
        boolean peers = false;
        boolean mapped = false;
        List<Subnet> subnets = new ArrayList<>();
        for (String word : words) {
            if (knowsMesh && word.equals("peers")) {
                peers = true;
            } else if (knowsMesh && word.equals("mapped")) {
                mapped = true;
            } else if (!word.equals("local")) {
                Optional<Subnet> subnet = Subnet.parse(word);
                if (subnet.isEmpty()) {
                    return Optional.empty();
                }
                subnets.add(subnet.get());
            }
        }
        return Optional.of(new Allowed(false, peers, mapped, subnets));
    }
}

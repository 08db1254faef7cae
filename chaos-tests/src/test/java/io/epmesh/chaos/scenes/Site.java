package io.epmesh.chaos.scenes;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The resolver of one host, and the settings of its peer.
///
/// @param host the host's number, from 1
/// @param resolver the address of each name that resolves here
/// @param hostNames the setting `host-name`; empty for the default
record Site(int host, Map<String, String> resolver, Advertise advertise, List<String> hostNames) {

    String hostsFile() {
        return resolver.entrySet().stream()
                .map(it -> it.getValue() + " " + it.getKey() + "\n")
                .collect(Collectors.joining());
    }

    List<String> settings() {
        return List.of(
                advertise.line(host),
                hostNames.isEmpty()
                        ? "# no host-name"
                        : "host-name = " + String.join(",", hostNames));
    }

    /// Whether the target's host part is in this peer's `host-name` setting. The default includes
    /// the host's short name and addresses, and its full name if `/etc/hosts` has it.
    boolean peerHasName(Target target) {
        String name = target.hostPart();
        if (!hostNames.isEmpty()) {
            return hostNames.contains(name);
        }
        return target.isNamedByAddress()
                || name.equals("h" + host)
                || (name.startsWith("h" + host + ".") && resolver.containsKey(name));
    }

    Site with(Advertise other) {
        return new Site(host, resolver, other, hostNames);
    }

    @Override
    public String toString() {
        return "h%d resolves only %s%n    Its peer has: %s"
                .formatted(host, resolver, String.join("; ", settings()).replace("# ", ""));
    }
}

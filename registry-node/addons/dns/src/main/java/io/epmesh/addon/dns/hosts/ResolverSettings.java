package io.epmesh.addon.dns.hosts;

import io.epmesh.base.system.HostName;
import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.core.lookup.DomainNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings from which a node on this host sets up its resolver.
///
/// @param hostName the kernel's
/// @param canonicalName the first name on the line of `/etc/hosts` that has `hostName`
record ResolverSettings(ResolvConf conf, String hostName, Optional<String> canonicalName) {

    static ResolverSettings read() {
        String hostName = HostName.read();
        List<HostsLine> hostsFile = HostsLine.read(HostsLine.SYSTEM_FILE);
        return new ResolverSettings(
                ResolvConf.read(), hostName, canonicalName(hostName, hostsFile));
    }

    /// A fingerprint of the settings. It is cheaper than [#read], because `/etc/hosts` may be long.
    static List<Object> version() {
        return List.of(
                ResolvConf.read(), HostName.read(), HostsLine.SYSTEM_FILE.toFile().lastModified());
    }

    static Optional<String> canonicalName(String hostName, List<HostsLine> hostsFile) {
        return hostsFile.stream()
                .filter(line -> line.names().contains(hostName))
                .map(line -> line.names().getFirst())
                .findFirst();
    }

    /// The DNS domain that an Erlang node would determine for this host. Empty if the host name
    /// already includes a domain, or if the result would depend on how the node is started.
    ///
    /// The inetrc states this domain, because a node that has to determine it overrides other
    /// inetrc settings: `net_kernel:start` resets the lookup methods, and newer releases add a
    /// search domain.
    Optional<String> domain() {
        if (hostName.contains(".")) {
            return Optional.empty();
        }
        Optional<String> full = canonicalName.filter(name -> name.contains("."));
        if (full.isEmpty()) {
            return conf.domain();
        }
        return full.filter(name -> name.startsWith(hostName + "."))
                .map(name -> name.substring(hostName.length() + 1))
                .filter(domain -> conf.domain().orElse(domain).equals(domain));
    }

    /// This host's own names, in lower case. A node resolves them to loopback if the system does
    /// not know them. Nodes that listen only on loopback rely on that, so the peer's hosts file
    /// must not list these names.
    Set<String> ownNames() {
        String label = DomainNames.firstLabel(hostName);
        return Stream.concat(
                        Stream.of(label, hostName),
                        conf.domain().stream().map(domain -> label + "." + domain))
                .map(DomainNames::lower)
                .collect(Collectors.toUnmodifiableSet());
    }
}

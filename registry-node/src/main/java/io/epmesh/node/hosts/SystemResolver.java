package io.epmesh.node.hosts;

import io.epmesh.base.system.HostName;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.node.lookup.DomainNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings from which a node on this host sets up its resolver.
///
/// @param hostName the kernel's
/// @param canonicalName the first name on the line of `/etc/hosts` that has `hostName`
record SystemResolver(ResolvConf conf, String hostName, Optional<String> canonicalName) {
    private static final Path HOSTS = Path.of("/etc/hosts");

    static SystemResolver read() {
        String hostName = HostName.read();
        try (Stream<String> lines = Files.lines(HOSTS, StandardCharsets.ISO_8859_1)) {
            return new SystemResolver(ResolvConf.read(), hostName, canonicalName(hostName, lines));
        } catch (IOException | UncheckedIOException _) {
            return new SystemResolver(ResolvConf.read(), hostName, Optional.empty());
        }
    }

    /// A fingerprint of the settings. It is cheaper than [#read], because `/etc/hosts` may be long.
    static List<Object> version() {
        return List.of(ResolvConf.read(), HostName.read(), HOSTS.toFile().lastModified());
    }

    static Optional<String> canonicalName(String hostName, Stream<String> hostsFile) {
        return hostsFile
                .filter(line -> line.contains(hostName))
                .map(line -> List.of(line.replaceFirst("#.*", "").strip().split("\\s+")))
                .filter(words -> words.indexOf(hostName) > 0)
                .map(words -> words.get(1))
                .findFirst();
    }

    /// The domain that a node would give this host when it needs one; empty if the node knows it
    /// anyway, or if it depends on how the node is started.
    ///
    /// A node that looks for its domain by itself changes what the inetrc has set:
    /// `net_kernel:start` resets the lookup methods, and newer releases add a search domain.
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

    /// The names, in lower case, that a node resolves to loopback if the system does not know them.
    /// Nodes that listen only there rely on that.
    Set<String> ownNames() {
        String label = DomainNames.firstLabel(hostName);
        return Stream.concat(
                        Stream.of(label, hostName),
                        conf.domain().stream().map(domain -> label + "." + domain))
                .map(DomainNames::lower)
                .collect(Collectors.toUnmodifiableSet());
    }
}

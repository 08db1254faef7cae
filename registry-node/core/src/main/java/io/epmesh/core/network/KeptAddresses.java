package io.epmesh.core.network;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The addresses that releases from 0.4.0 to 0.9.0 saved for a peer that was using another one than
/// [AddressPreference] selects. They are kept because firewalls and the `join` settings of other
/// hosts may name them. An instance serves one configuration key, `gossip-address` or `advertise`.
/// All methods block.
///
/// The file `KEY.kept` has the value of the key, and then one address a line. Most peers have no
/// such file.
record KeptAddresses(Configuration configuration, ConfigurationKey key) {
    private static final System.Logger LOG = System.getLogger(KeptAddresses.class.getName());

    Path file() {
        return configuration.dataDir().resolve(key.key() + ".kept");
    }

    /// Returns the addresses to keep, or none if the key has changed since they were saved.
    List<InetAddress> load() {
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
        return List.of();
    }

    private static List<InetAddress> parse(List<String> literals) {
        return literals.stream().flatMap(it -> Addresses.parseRemote(it).stream()).toList();
    }

    /// Writes the file, or deletes it if there are no addresses. A failure is only logged, because
    /// the peer can run without it.
    void save(List<InetAddress> addresses) {
        String text =
                addresses.stream()
                        .map(it -> Addresses.text(it) + "\n")
                        .collect(Collectors.joining("", configuration.value(key) + "\n", ""));
        try {
            if (addresses.isEmpty()) {
                Files.deleteIfExists(file());
            } else if (!Files.exists(file()) || !Files.readString(file()).equals(text)) {
                AtomicFile.write(file(), text);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "{0}: cannot write {1}: {2}", key.key(), file(), e.toString());
        }
    }
}

package io.epmesh.core.network;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This host's addresses besides the advertised ones; see
/// [io.epmesh.names.PeerDescription#otherAddresses]. Thread-safe.
///
/// An address stays in the list after its interface has gone, and the file `addresses` keeps the
/// list across restarts. Otherwise the callers of a host whose VPN is down, or starts later than
/// the peer, would move to the other network. An outdated address does no harm, because a caller
/// dials it only where plain Erlang would.
final class OtherNetworks {
    private static final Logger LOG = System.getLogger(OtherNetworks.class.getName());

    /// Keeps the description and each node's entry within their size limits.
    static final int MAX_ADDRESSES = 64;

    private final Path file;

    /// The oldest first; null until the file has been read.
    private @Nullable List<String> known;

    private volatile Optional<UnwrittenFile> unwritten = Optional.empty();

    OtherNetworks(Path dataDir) {
        this.file = dataDir.resolve("addresses");
    }

    /// Adds the host's current addresses, and returns all that are not advertised.
    synchronized List<String> update(List<InetAddress> own, List<InetAddress> advertised) {
        List<String> before = known != null ? known : read();
        List<String> current = literals(own.stream());
        List<String> after = new ArrayList<>(before);
        current.stream().filter(it -> !before.contains(it)).forEach(after::add);
        // A host that has moved must not keep its old address, to which DNS may still lead.
        after.removeAll(literals(advertised.stream()));
        while (after.size() > MAX_ADDRESSES) {
            after.remove(
                    after.stream()
                            .filter(it -> !current.contains(it))
                            .findFirst()
                            .orElse(after.getLast()));
        }
        if (!after.equals(before) || unwritten.isPresent()) {
            write(after);
        }
        known = List.copyOf(after);
        return known;
    }

    /// {@return the file, if its last write has failed}
    Optional<UnwrittenFile> unwritten() {
        return unwritten;
    }

    private static List<String> literals(Stream<InetAddress> addresses) {
        return addresses.map(Addresses::unscoped).distinct().toList();
    }

    private List<String> read() {
        try {
            return literals(
                    Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                            .flatMap(line -> Addresses.parseRemote(line.strip()).stream()));
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "data-dir: cannot read {0}: {1}", file, e.toString());
            return List.of();
        }
    }

    private void write(List<String> addresses) {
        try {
            AtomicFile.write(
                    file, addresses.stream().map(it -> it + "\n").collect(Collectors.joining()));
            unwritten = Optional.empty();
        } catch (IOException e) {
            UnwrittenFile failure = UnwrittenFile.Kind.ADDRESSES.failed(file, e);
            if (unwritten.isEmpty()) {
                LOG.log(Level.WARNING, "data-dir: {0}", failure.sentence());
            }
            unwritten = Optional.of(failure);
        }
    }
}

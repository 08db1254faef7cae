package io.epmesh.gossip.discovery;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.stream.Collectors;

/// The file in which a peer stores the addresses of other peers. With it a mesh forms again after
/// all peers were down, even if the seeds no longer exist. One `address:port` a line, IPv6 in
/// brackets. The peers that were alive most recently come last. A line `key HEX` has a tag of the
/// key with which they were met. A line `data HEX` has a tag of the key that this peer used last.
///
/// Best effort: the first failure is logged, and the peer continues without. Confined to the thread
/// `gossip-join`, except for [#failure].
///
/// The file has no address of a peer that has left. A forgotten peer may run behind a partition, so
/// its address stays for the week in which it is listed, unless it has another key. Any other
/// address with another key is tried rarely for a week, because half of a mesh may have restarted
/// with a wrong key.
public final class RememberedPeers {
    static final int MAX = 256;

    private static final System.Logger LOG = System.getLogger(RememberedPeers.class.getName());
    private static final int MAX_FILE_BYTES = 64 * 1_024;
    private static final String KEY_LINE = "key ";
    private static final String DATA_LINE = "data ";
    private static final byte[] TAGGED = "peers".getBytes(StandardCharsets.UTF_8);

    private final Path file;

    private List<InetSocketAddress> stored = List.of();

    /// A hexadecimal tag that identifies the mesh key with which the peers were met; empty if the
    /// key is not known.
    private String keyTag = "";

    private String storedKeyTag = "";

    /// A tag of the key that this peer used last; empty if it has had none.
    private String dataTag = "";

    private String storedDataTag = "";
    private boolean warned;
    private volatile Optional<IOException> failure = Optional.empty();

    public RememberedPeers(Path file) {
        this.file = file;
    }

    /// Reads the addresses in the file. Invalid lines are ignored.
    public List<InetSocketAddress> load() {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("larger than %d bytes".formatted(MAX_FILE_BYTES));
            }
            List<String> lines = Files.readAllLines(file);
            keyTag = tagIn(lines, KEY_LINE).orElse("");
            storedKeyTag = keyTag;
            dataTag = tagIn(lines, DATA_LINE).orElse(keyTag);
            storedDataTag = dataTag;
            List<InetSocketAddress> addresses =
                    lines.stream()
                            .flatMap(line -> HostPort.parseAddress(line.strip()).stream())
                            .filter(it -> it.getPort() != 0)
                            .limit(MAX)
                            .toList();
            stored = addresses;
            return addresses;
        } catch (NoSuchFileException _) {
            return List.of(); // the first start
        } catch (IOException | RuntimeException e) {
            warnOnce(e);
            return List.of();
        }
    }

    /// Ignores further words in the line, as version 0.10.0 wrote them.
    private static Optional<String> tagIn(List<String> lines, String start) {
        return lines.stream()
                .filter(it -> it.matches(start + "[0-9a-f]{64}( .*)?"))
                .map(it -> it.split(" ", -1)[1])
                .findFirst();
    }

    /// Whether the stored peers were met with `key`, or with another key of the same key file.
    boolean wereMetWith(MeshKey key) {
        return key.made(HexFormat.of().parseHex(keyTag), TAGGED);
    }

    /// Notes for the next [#store] that other peers accept this key.
    void metWith(MeshKey key) {
        keyTag = tag(key);
    }

    /// Whether the file of `key` has the key that this peer used last.
    boolean belongsTo(MeshKey key) {
        return key.made(HexFormat.of().parseHex(dataTag), TAGGED);
    }

    /// Notes for the next [#store] that this peer uses this key.
    void use(MeshKey key) {
        dataTag = tag(key);
    }

    private static String tag(MeshKey key) {
        return HexFormat.of().formatHex(key.tag(TAGGED));
    }

    /// Writes the last [#MAX] addresses if they or a key have changed. A file that could not be
    /// read stays until there is something to write.
    public void store(SequencedCollection<InetSocketAddress> met) {
        List<InetSocketAddress> addresses =
                met.stream().skip(Math.max(0, met.size() - MAX)).toList();
        try {
            if (!addresses.equals(stored)
                    || !(met.isEmpty() || keyTag.equals(storedKeyTag))
                    || !dataTag.equals(storedDataTag)) {
                String keyLine = keyTag.isEmpty() ? "" : KEY_LINE + keyTag + "\n";
                String dataLine = dataTag.isEmpty() ? "" : DATA_LINE + dataTag + "\n";
                AtomicFile.write(file, text(addresses) + keyLine + dataLine);
                storedDataTag = dataTag;
                storedKeyTag = keyTag;
                stored = addresses;
            }
            failure = Optional.empty();
        } catch (IOException e) {
            failure = Optional.of(e);
            warnOnce(e);
        }
    }

    /// {@return why the last [#store] failed, if it did}
    public Optional<IOException> failure() {
        return failure;
    }

    private void warnOnce(Exception e) {
        if (!warned) {
            warned = true;
            LOG.log(
                    Level.WARNING,
                    "gossip: cannot read or write the addresses of known peers in {0}: {1}",
                    file,
                    e.toString());
        }
    }

    private static String text(Collection<InetSocketAddress> addresses) {
        return addresses.stream()
                .map(it -> HostPort.text(it.getAddress().getHostAddress(), it.getPort()) + "\n")
                .collect(Collectors.joining());
    }
}

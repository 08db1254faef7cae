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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The file in which a peer stores the addresses of other peers. With it a mesh forms again after
/// all peers were down, even if the seeds no longer exist. One `address:port` a line, IPv6 in
/// brackets. The peers that were alive most recently come last. A line `key HEX` has a tag of the
/// key with which they were met. A line `data HEX HEX` has a tag of the key that this peer's data
/// belongs to, and a hash of the `join` setting that went with it.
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
    private static final Pattern DATA_LINE = Pattern.compile("data ([0-9a-f]{64}) ([0-9a-f]{1,8})");
    private static final byte[] TAGGED = "peers".getBytes(StandardCharsets.UTF_8);

    private final Path file;

    private List<InetSocketAddress> stored = List.of();

    /// A hexadecimal tag that identifies the mesh key with which the peers were met; empty if the
    /// key is not known.
    private String keyTag = "";

    private String storedKeyTag = "";

    /// The mesh that this peer's data belongs to; empty if that is not known.
    private Optional<Origin> origin = Optional.empty();

    private Optional<Origin> storedOrigin = Optional.empty();
    private boolean warned;
    private volatile Optional<IOException> failure = Optional.empty();

    /// @param join empty in a file of version 0.9.0 or older
    private record Origin(String keyTag, Optional<String> join) {
        static Optional<Origin> parse(String line) {
            Matcher fields = DATA_LINE.matcher(line);
            return fields.matches()
                    ? Optional.of(new Origin(fields.group(1), Optional.of(fields.group(2))))
                    : Optional.empty();
        }

        String line() {
            return join.map(it -> "data " + keyTag + " " + it + "\n").orElse("");
        }
    }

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
            keyTag =
                    lines.stream()
                            .filter(it -> it.matches(KEY_LINE + "[0-9a-f]{64}"))
                            .map(it -> it.substring(KEY_LINE.length()))
                            .findFirst()
                            .orElse("");
            storedKeyTag = keyTag;
            origin = lines.stream().flatMap(it -> Origin.parse(it).stream()).findFirst();
            if (origin.isEmpty() && !keyTag.isEmpty()) {
                origin = Optional.of(new Origin(keyTag, Optional.empty()));
            }
            storedOrigin = origin;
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

    /// Whether the stored peers were met with `key`, or with another key of the same key file.
    boolean wereMetWith(MeshKey key) {
        return !keyTag.isEmpty() && key.made(HexFormat.of().parseHex(keyTag), TAGGED);
    }

    /// Notes for the next [#store] that other peers accept this key.
    void metWith(MeshKey key) {
        keyTag = tag(key);
    }

    /// Whether this peer's data belongs to a key that the file of `key` does not have.
    boolean isReplacedBy(MeshKey key) {
        return origin.filter(it -> !key.made(HexFormat.of().parseHex(it.keyTag()), TAGGED))
                .isPresent();
    }

    /// Whether this peer's data belongs to a mesh that it joined through other targets.
    boolean hadOtherJoin(List<JoinTarget> targets) {
        return origin.flatMap(Origin::join).filter(it -> !it.equals(hash(targets))).isPresent();
    }

    /// Notes for the next [#store] that this peer's data belongs to the mesh of these settings.
    void belongsTo(MeshKey key, List<JoinTarget> targets) {
        origin = Optional.of(new Origin(tag(key), Optional.of(hash(targets))));
    }

    private static String tag(MeshKey key) {
        return HexFormat.of().formatHex(key.tag(TAGGED));
    }

    private static String hash(List<JoinTarget> targets) {
        return Integer.toHexString(targets.stream().map(JoinTarget::label).toList().hashCode());
    }

    /// Writes the last [#MAX] addresses if they or a key have changed. A file that could not be
    /// read stays until there is something to write.
    public void store(SequencedCollection<InetSocketAddress> met) {
        List<InetSocketAddress> addresses =
                met.stream().skip(Math.max(0, met.size() - MAX)).toList();
        try {
            if (!addresses.equals(stored)
                    || !(met.isEmpty() || keyTag.equals(storedKeyTag))
                    || !origin.equals(storedOrigin)) {
                String keyLine = keyTag.isEmpty() ? "" : KEY_LINE + keyTag + "\n";
                AtomicFile.write(
                        file, text(addresses) + keyLine + origin.map(Origin::line).orElse(""));
                storedOrigin = origin;
                storedKeyTag = keyTag;
                stored = addresses;
            }
            failure = Optional.empty();
        } catch (IOException e) {
            failure = Optional.of(e);
            warnOnce(e);
        }
    }

    /// The addresses in the file.
    List<InetSocketAddress> stored() {
        return stored;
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

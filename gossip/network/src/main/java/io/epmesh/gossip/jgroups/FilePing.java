package io.epmesh.gossip.jgroups;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DSYNC;

import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.files.WriteTrial;
import io.epmesh.gossip.PeerId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.PingData;

/// `join = file:DIRECTORY`: JGroups' `FILE_PING`, with one file for each coordinator of a
/// [SharedList].
final class FilePing extends FILE_PING implements SharedList.Store {
    private static final Pattern LINE =
            Pattern.compile(
                    "[!-~]+[ \t]+%s[ \t]+%s[ \t]+[TF]"
                            .formatted(SharedList.UUID_PATTERN, SharedList.ADDRESS_PATTERN));
    private static final int MAX_BYTES = 128 * SharedList.MAX_ENTRIES;

    private final Path root;
    private final Path directory;
    private final Path own;
    private final Map<Path, List<PingData>> files = new HashMap<>(); // as last listed

    FilePing(Path root, String meshName, PeerId self) {
        this.root = root;
        this.directory =
                root.resolve(URLEncoder.encode(meshName, ISO_8859_1).replaceFirst("^[.]", "%2E"));
        this.own = directory.resolve(self + SUFFIX);
        registerShutdownHook(false);
    }

    @Override
    protected void createRootDir() {}

    @Override
    public void stop() {}

    @Override
    protected void handleView(View current, View before, boolean coordinatorChanged) {}

    @Override
    public String advice() {
        return "mount the directory, let the peer's user write there (with systemd:"
                + " ReadWritePaths, and a restart after the mount), and delete files that no peer"
                + " has written";
    }

    @Override
    public SharedList.Listing list() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(
                    FileErrors.isInaccessible(root)
                            ? "the peer's user cannot enter a directory above it"
                            : "no such directory");
        }
        files.clear();
        List<Path> unreadable = new ArrayList<>();
        long bytesLeft = MAX_BYTES;
        for (Path file : listFiles()) {
            try {
                long size = Files.size(file);
                if (size > bytesLeft || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    unreadable.add(file);
                    continue;
                }
                bytesLeft -= size;
                if (!load(file)) {
                    unreadable.add(file);
                }
            } catch (IOException e) {
                if (Files.exists(file)) { // otherwise its writer has just deleted it
                    unreadable.add(file);
                }
            }
        }
        return new SharedList.Listing(
                files.values().stream().flatMap(List::stream).toList(),
                unreadable.stream()
                        .sorted()
                        .findFirst()
                        .map("cannot read %s as a list of peers"::formatted));
    }

    /// Fails if this peer could not read the list or add itself to it. Leaves the list unchanged.
    void check() throws IOException {
        var _ = list();
        WriteTrial.inOrAbove(directory);
    }

    private List<Path> listFiles() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(it -> it.toString().endsWith(SUFFIX))
                    .limit(SharedList.MAX_ENTRIES)
                    .toList();
        } catch (NoSuchFileException firstPeer) {
            return List.of();
        } catch (AccessDeniedException e) {
            throw denied(e);
        }
    }

    /// Loads the valid lines of a file. Returns whether all its lines are valid.
    private boolean load(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            List<String> lines = new String(in.readNBytes(MAX_BYTES), ISO_8859_1).lines().toList();
            List<String> valid = lines.stream().filter(LINE.asMatchPredicate()).toList();
            if (!valid.isEmpty()) {
                byte[] text = (String.join("\n", valid) + "\n").getBytes(ISO_8859_1);
                files.put(file, read(new ByteArrayInputStream(text)));
            }
            return valid.size() == lines.size();
        }
    }

    @Override
    public void update(List<PingData> members, Set<Address> expired) throws IOException {
        List<PingData> written = files.getOrDefault(own, List.of());
        try {
            if (members.isEmpty()) {
                Files.deleteIfExists(own);
            } else if (members.size() != written.size()
                    || !SharedList.missing(members, written).isEmpty()) {
                Files.createDirectories(directory);
                try (AtomicFile atomic = new AtomicFile(own)) {
                    Files.write(atomic.draft(), encode(members), CREATE_NEW, DSYNC);
                    atomic.commit();
                }
            }
            for (Map.Entry<Path, List<PingData>> file : files.entrySet()) {
                if (isAbandoned(file.getValue(), expired)) {
                    Files.deleteIfExists(file.getKey());
                }
            }
        } catch (AccessDeniedException e) {
            throw denied(e);
        }
    }

    private static boolean isAbandoned(List<PingData> file, Set<Address> expired) {
        return file.stream().anyMatch(it -> it.isCoord() && expired.contains(it.getAddress()))
                || file.stream().allMatch(it -> expired.contains(it.getAddress()));
    }

    private byte[] encode(List<PingData> members) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            write(members, out);
        } catch (Exception e) {
            throw new IllegalStateException("writing to memory cannot fail", e);
        }
        return out.toByteArray();
    }

    private static IOException denied(AccessDeniedException e) {
        return new IOException(e.getFile() + ": permission denied", e);
    }
}

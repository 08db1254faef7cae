package io.epmesh.cli.peer;

import io.epmesh.addon.dns.hosts.Inetrc;
import io.epmesh.addon.dns.hosts.ResolverFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// The inetrc files that `epmesh env` writes for a user when the peer's inetrc is missing or
/// unsuitable.
///
/// A shell keeps the path in `ERL_INETRC` for as long as it runs. So the file goes into the user's
/// state directory, which unlike the cache is not cleaned up, and later calls reuse the same file
/// name. Root saves the variables for services, whose users cannot enter its home, so its copies go
/// into a directory of the system.
///
/// @param ofSystem that directory, if this user is root
record InetrcCopies(Map<String, String> environment, Optional<Path> ofSystem) {
    /// The launcher's property for the directory of root's copies.
    private static final String SYSTEM_DIRECTORY = "epmesh.inetrcs";

    private static final String PLAIN = "inetrc-plain-";
    private static final String EXTENDED = "inetrc-extended-";

    InetrcCopies(Map<String, String> environment) {
        this(
                environment,
                Optional.ofNullable(System.getProperty(SYSTEM_DIRECTORY))
                        .filter(_ -> System.getProperty("user.name").equals("root"))
                        .map(Path::of));
    }

    /// Writes a copy, to the cache if the user has no writable state directory.
    ///
    /// @param peer identifies the host and its peer, because hosts may share a home directory
    Path write(String text, String peer) throws IOException {
        String own = Inetrc.ownPart(text);
        String name =
                (own.isEmpty() ? PLAIN : EXTENDED)
                        + UUID.nameUUIDFromBytes((peer + own).getBytes(StandardCharsets.UTF_8));
        Path cache = base("XDG_CACHE_HOME", ".cache").resolve("epmesh");
        for (Path state : isShared(cache) ? List.<Path>of() : stateDirectories()) {
            try {
                if (!isOfAnotherUser(state)) {
                    return writeIn(state, name, text);
                }
            } catch (IOException notWritable) {
                // The next directory may work. If none does, the caller gets the cache's error.
            }
        }
        return writeIn(cache, name, text);
    }

    /// The user's is not called "epmesh", because that is the default data directory of a peer.
    private List<Path> stateDirectories() {
        Path own = base("XDG_STATE_HOME", ".local/state").resolve("epmesh-env");
        return ofSystem.isPresent() && !environment.containsKey("XDG_STATE_HOME")
                ? List.of(ofSystem.get(), own)
                : List.of(own);
    }

    /// Whether to prefer the cache because it is outside the home directory. The user may have
    /// chosen it so that other users can read the file.
    private boolean isShared(Path cache) {
        return !environment.containsKey("XDG_STATE_HOME") && !cache.startsWith(home());
    }

    /// Whether another user owns the directory, or its nearest existing parent. Root may run with a
    /// user's `HOME`. If root created the state directory there, that user's peer could not create
    /// its data directory.
    private static boolean isOfAnotherUser(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.exists(directory)) {
            return isOfAnotherUser(parent);
        }
        return !Files.getOwner(directory).getName().equals(System.getProperty("user.name"));
    }

    static boolean isCopy(Path file) {
        return isPlain(file) || isExtended(file);
    }

    /// Whether a path names a copy that has only epmesh's settings.
    static boolean isPlain(Path file) {
        return hasPrefix(file, PLAIN);
    }

    /// Whether a path names a copy that also has an application's settings.
    static boolean isExtended(Path file) {
        return hasPrefix(file, EXTENDED);
    }

    private static boolean hasPrefix(Path file, String prefix) {
        return String.valueOf(file.getFileName()).matches(prefix + "[0-9a-f-]{36}");
    }

    private static Path writeIn(Path directory, String name, String text) throws IOException {
        Path file = Files.createDirectories(directory).resolve(name);
        new ResolverFile(file).write(text);
        return file;
    }

    private Path base(String variable, String inHome) {
        String named = environment.getOrDefault(variable, "");
        return named.startsWith("/") ? Path.of(named) : home().resolve(inHome);
    }

    private Path home() {
        return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "")));
    }
}

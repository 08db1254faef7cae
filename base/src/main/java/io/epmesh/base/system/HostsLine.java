package io.epmesh.base.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A line of a file in the format of `/etc/hosts`.
///
/// @param names at least one; the first is the canonical name
public record HostsLine(InetAddress address, List<String> names) {
    public static final Path SYSTEM_FILE = Path.of("/etc/hosts");

    private static final Pattern SPACES = Pattern.compile("\\s+");

    /// Reads a file as resolvers do: an unreadable one is empty, and comments may be in any
    /// encoding.
    public static List<HostsLine> read(Path file) {
        try {
            return parse(Files.readString(file, ISO_8859_1));
        } catch (IOException _) {
            return List.of();
        }
    }

    /// Skips comments, and lines without a valid address or without a name.
    public static List<HostsLine> parse(String text) {
        return text.lines().flatMap(line -> parseLine(line).stream()).toList();
    }

    private static Optional<HostsLine> parseLine(String line) {
        int comment = line.indexOf('#');
        String content = comment < 0 ? line : line.substring(0, comment);
        List<String> words = List.of(SPACES.split(content.strip(), -1));
        if (words.size() < 2) {
            return Optional.empty();
        }
        return Addresses.parseLenient(words.getFirst())
                .map(address -> new HostsLine(address, words.subList(1, words.size())));
    }
}

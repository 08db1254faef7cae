package io.epmesh.base.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the processes that hold a socket, from Linux's `/proc`.
public final class SocketHolders {
    private static final Path PROCESSES = Path.of("/proc");

    private static final Pattern SOCKET = Pattern.compile("socket:\\[(\\d+)]");

    /// No limit on the descriptors to look at.
    static final int ALL = Integer.MAX_VALUE;

    private SocketHolders() {}

    /// A process that holds one of the sockets.
    ///
    /// @param program the file name of its executable; empty if we may not see it
    public record Holder(long pid, String program) {
        /// Whether the process is Erlang's epmd. Installing a package may rename the executable to
        /// `epmd.erlang` while the process runs.
        public boolean isEpmd() {
            return program.equals("epmd") || program.equals("epmd.erlang");
        }

        @Override
        public String toString() {
            return (program.isEmpty() ? "a process" : program) + " (pid " + pid + ")";
        }
    }

    /// Whether this process holds one of the sockets, such as one passed to it.
    public static boolean isHeldByThisProcess(Set<Long> inodes) {
        return !held(PROCESSES.resolve("self"), inodes, ALL).isEmpty();
    }

    /// The processes that listen on a port of this host, on any address.
    public static List<Holder> listeningAt(int port) {
        Set<Long> inodes =
                ListeningSockets.read(Set.of(port)).map(ListeningSockets::inodes).orElse(Set.of());
        return inodes.isEmpty() ? List.of() : of(inodes);
    }

    /// The processes that hold one of the sockets, if we may see them.
    public static List<Holder> of(Set<Long> inodes) {
        return of(inodes, ALL);
    }

    /// Like [#of(Set)], but scans only the first `descriptors` descriptors of each process.
    static List<Holder> of(Set<Long> inodes, int descriptors) {
        List<Holder> holders = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            for (Path process : processes) {
                if (!held(process, inodes, descriptors).isEmpty()) {
                    long pid = Long.parseLong(process.getFileName().toString());
                    holders.add(new Holder(pid, program(process)));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return List.of(); // not Linux
        }
        return List.copyOf(holders);
    }

    /// The command lines of the processes that hold some sockets, by inode. Processes that we may
    /// not see are left out.
    ///
    /// @param program selects the processes by the file name of their executable
    /// @param descriptors how many descriptors of each process are scanned
    public static Map<Long, List<String>> commandLines(
            Set<Long> inodes, Predicate<String> program, int descriptors) {
        Map<Long, List<String>> found = new HashMap<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            for (Path process : processes) {
                if (program.test(program(process))) {
                    for (long inode : held(process, inodes, descriptors)) {
                        CommandLine.read(process).ifPresent(it -> found.put(inode, it.words()));
                    }
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return Map.of(); // not Linux
        }
        return Map.copyOf(found);
    }

    /// The descriptors of a process's sockets, by inode. Empty if we may not see them or the
    /// process has exited.
    public static Map<Long, Integer> descriptors(Holder holder) {
        Map<Long, Integer> found = new HashMap<>();
        Path directory = PROCESSES.resolve(holder.pid() + "/fd");
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path descriptor : all) {
                Matcher socket = SOCKET.matcher(link(descriptor));
                if (socket.matches()) {
                    found.put(
                            Long.parseLong(socket.group(1)),
                            Integer.parseInt(descriptor.getFileName().toString()));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return Map.of();
        }
        return Map.copyOf(found);
    }

    /// The subset of `inodes` among the first `descriptors` descriptors of a process.
    static Set<Long> held(Holder holder, Set<Long> inodes, int descriptors) {
        return held(PROCESSES.resolve(Long.toString(holder.pid())), inodes, descriptors);
    }

    private static Set<Long> held(Path process, Set<Long> inodes, int descriptors) {
        try (Stream<Path> all = Files.list(process.resolve("fd"))) {
            return all.limit(descriptors)
                    .map(descriptor -> SOCKET.matcher(link(descriptor)))
                    .filter(Matcher::matches)
                    .map(socket -> Long.valueOf(socket.group(1)))
                    .filter(inodes::contains)
                    .distinct()
                    .limit(inodes.size())
                    .collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException e) {
            return Set.of(); // the process belongs to another user, or has exited
        }
    }

    /// The file name of a process's executable, without the suffix " (deleted)" that Linux adds
    /// when a package upgrade has replaced the file.
    private static String program(Path process) {
        String path = link(process.resolve("exe")).replaceFirst(" \\(deleted\\)$", "");
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static String link(Path path) {
        try {
            return Files.readSymbolicLink(path).toString();
        } catch (IOException e) {
            return "";
        }
    }
}

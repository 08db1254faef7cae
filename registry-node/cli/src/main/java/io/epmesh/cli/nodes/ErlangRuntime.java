package io.epmesh.cli.nodes;

import io.epmesh.addon.tls.ErlFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The `erl` or `iex` that runs a remote shell. That of a release has no default boot file.
///
/// @param program a name on the `PATH`, or a path; empty if there is none
/// @param bootFlags what the program needs in order to boot, in the syntax of `ERL_AFLAGS`
/// @param isBeforeOtp25 whether it is known to be too old for the Erlang client
record ErlangRuntime(Optional<String> program, Optional<String> bootFlags, boolean isBeforeOtp25) {
    /// @param name `erl` or `iex`
    /// @param path the value of `PATH`
    static ErlangRuntime find(String name, String path) throws IOException, NoShellException {
        Optional<Path> onPath = onPath(name, path);
        Optional<Path> erl = onPath("erl", path);
        boolean isOld = erl.isPresent() && hasOldErts(erl.get().toRealPath());
        Optional<Path> ownRelease = releaseOf(onPath);
        // An installed iex runs the erl on the PATH, which may be that of a release.
        Optional<Path> root = ownRelease.isPresent() ? ownRelease : releaseOf(erl);
        if (root.isEmpty()) {
            return new ErlangRuntime(onPath.map(_ -> name), Optional.empty(), isOld);
        }
        Path version = currentVersion(root.get());
        Optional<String> ofRelease =
                Optional.of(version.resolve(name)).filter(Files::isExecutable).map(Path::toString);
        return new ErlangRuntime(
                ownRelease.map(_ -> name).or(() -> ofRelease).or(() -> onPath.map(_ -> name)),
                Optional.of(
                        "-boot %s -boot_var RELEASE_LIB %2$s -boot_var SYSTEM_LIB_DIR %2$s"
                                .formatted(
                                        ErlFlags.escaped(version.resolve("start_clean")),
                                        ErlFlags.escaped(root.get().resolve("lib")))),
                isOld);
    }

    /// Whether `erl` is in `erts-VERSION/bin`, or in a `bin` next to such directories, and all
    /// these versions are below 13, which is that of OTP 25.
    private static boolean hasOldErts(Path erl) throws IOException {
        Path home = erl.resolveSibling("..").normalize();
        if (!Files.isReadable(home)) {
            return false;
        }
        try (Stream<Path> children = Files.list(home)) {
            List<String> versions =
                    Stream.concat(Stream.of(home), children)
                            .map(it -> String.valueOf(it.getFileName()))
                            .filter(it -> it.startsWith("erts-"))
                            .toList();
            return !versions.isEmpty()
                    && versions.stream().allMatch(it -> it.matches("erts-(\\d|1[0-2])\\..*"));
        }
    }

    private static Optional<Path> onPath(String name, String path) {
        return Arrays.stream(path.split(":", -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// The release that has this program as `erts-VERSION/bin/erl` or `releases/VERSION/iex`. An
    /// installation of Erlang has the same directories, and `bin/start.boot` in addition.
    private static Optional<Path> releaseOf(Optional<Path> onPath) throws IOException {
        if (onPath.isEmpty()) {
            return Optional.empty();
        }
        Path program = onPath.get().toRealPath();
        return Optional.ofNullable(program.getParent())
                .map(Path::getParent)
                .map(Path::getParent)
                .filter(it -> it.relativize(program).toString().matches("(erts-|releases/).*"))
                .filter(it -> Files.isDirectory(it.resolve("releases")))
                .filter(it -> !Files.exists(it.resolve("bin/start.boot")));
    }

    private static Path currentVersion(Path root) throws IOException, NoShellException {
        Path versions = root.resolve("releases/start_erl.data");
        String[] words =
                (Files.isReadable(versions) ? Files.readString(versions) : "")
                        .strip()
                        .split("\\s+", -1);
        Path directory = root.resolve("releases").resolve(words[words.length - 1]);
        if (!Files.isReadable(directory.resolve("start_clean.boot"))) {
            throw new NoShellException(
                    ("the release in %s has no readable start_clean.boot for the version in %s. Run"
                                    + " its own 'bin/NAME remote' (rebar3: remote_console), or"
                                    + " install Erlang")
                            .formatted(root, root.relativize(versions)));
        }
        return directory;
    }
}

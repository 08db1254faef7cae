package io.epmesh.cli.demo;

import io.epmesh.base.system.ShellLine;
import java.nio.file.Path;

/// Starts another instance of this program through `launch.sh`. It bypasses `bin/epmesh`, which
/// could start a build, and the package's launcher, which adds the configuration and the token of
/// the host's real peer.
///
/// @param lib the directory of `launch.sh`
/// @param archives the directory of the class archives
record Launcher(Path java, Path lib, Path archives, Path jar) {
    static Launcher ofThisProgram() throws DemoException {
        return new Launcher(
                path("java.home").resolve("bin/java"),
                path("epmesh.lib"),
                path("epmesh.archives"),
                path("java.class.path"));
    }

    private static Path path(String property) throws DemoException {
        String value = System.getProperty(property);
        if (value == null) {
            throw new DemoException("it needs the launcher. Run 'epmesh demo', not 'java -jar'");
        }
        return Path.of(value).toAbsolutePath();
    }

    /// Shell commands that `exec` this program with the shell's arguments.
    String commands() {
        return ". %s; launch %s %s %s %s \"$@\""
                .formatted(
                        ShellLine.quote(lib.resolve("launch.sh")),
                        ShellLine.quote(java),
                        ShellLine.quote(lib),
                        ShellLine.quote(archives),
                        ShellLine.quote(jar));
    }
}

package io.epmesh.cli.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;

/// Before systemd runs a unit, it gives the state directory and all its files to the unit's user
/// and group, and moves it if `DynamicUser=` has changed. A check must not cause that, because the
/// running peer could no longer write, and its nodes could no longer read their files.
final class StateOwner {
    private StateOwner() {}

    /// Whether running a unit would change the owner or the place of its state directory.
    static boolean wouldChange(Path directory, UnitText unit)
            throws IOException, InterruptedException {
        if (!Files.exists(directory)) {
            return false;
        }
        boolean isDynamic =
                unit.value("DynamicUser")
                        .filter(it -> it.matches("(?i)1|y|yes|t|true|on"))
                        .isPresent();
        if (isDynamic != directory.toRealPath().startsWith("/var/lib/private")) {
            return true;
        }
        String user = unit.value("User").orElse("root");
        Optional<String> group = unit.value("Group");
        PosixFileAttributes now = Files.readAttributes(directory, PosixFileAttributes.class);
        UserPrincipalLookupService names =
                directory.getFileSystem().getUserPrincipalLookupService();
        try {
            return !now.owner().equals(names.lookupPrincipalByName(user))
                    || !now.group()
                            .equals(
                                    names.lookupPrincipalByGroupName(
                                            group.isPresent() ? group.get() : groupOf(user)));
        } catch (UserPrincipalNotFoundException unknown) {
            // Unless systemd allocates the user, the unit fails before it changes anything.
            return isDynamic;
        }
    }

    private static String groupOf(String user) throws IOException, InterruptedException {
        Process id = new ProcessBuilder("id", "-g", "--", user).redirectErrorStream(true).start();
        String output = new String(id.getInputStream().readAllBytes(), UTF_8).strip();
        if (id.waitFor() != 0) {
            throw new IOException("the group of its user is unknown: " + output);
        }
        return output;
    }
}

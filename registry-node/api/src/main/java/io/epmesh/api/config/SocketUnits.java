package io.epmesh.api.config;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ShellLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The systemd units that hold a port. Ending their epmd would not free it. Any user can find them,
/// although only root sees the descriptors of systemd.
///
/// @param sockets the active socket units
/// @param services the units that those start
public record SocketUnits(List<String> sockets, List<String> services) {
    private static final Path SYSTEMD = Path.of("/run/systemd");

    public static Optional<SocketUnits> at(int port) throws InterruptedException {
        if (!Files.isDirectory(SYSTEMD.resolve("system")) || !isInNetworkOfSystemd(port)) {
            return Optional.empty();
        }
        try {
            return parse(listSockets(), port);
        } catch (IOException noBus) {
            // Without D-Bus, systemctl works only for root.
            if (port != Configuration.EPMD_PORT) {
                return Optional.empty();
            }
            String name = hasStarted("epmesh.socket") ? "epmesh" : "epmd";
            return hasStarted("epmesh.socket") || hasStarted("epmd.service")
                    ? Optional.of(
                            new SocketUnits(List.of(name + ".socket"), List.of(name + ".service")))
                    : Optional.empty();
        }
    }

    /// Looks for a link that exists from the start of a unit's first process until the unit stops.
    private static boolean hasStarted(String unit) {
        return Files.exists(SYSTEMD.resolve("units/invocation:" + unit), LinkOption.NOFOLLOW_LINKS);
    }

    /// Whether a connection to the port would make systemd start a service.
    public boolean startsOnConnection() {
        return !services.stream().allMatch(SocketUnits::hasStarted);
    }

    /// Whether the port's listener is in systemd's network namespace. In another namespace, the
    /// same number is an unrelated port. If `/proc` hides process 1, the namespaces count as the
    /// same.
    private static boolean isInNetworkOfSystemd(int port) {
        var here = ListeningSockets.read(Set.of(port)).map(it -> it.at(port)).orElse(List.of());
        var there =
                ListeningSockets.readOfProcess(1, Set.of(port)).map(it -> it.at(port)).orElse(here);
        return here.stream().anyMatch(there::contains);
    }

    private static List<String> listSockets() throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("systemctl", "list-sockets", "--state=active", "--full");
        builder.environment().put("SYSTEMD_COLORS", "0");
        Process systemctl = builder.redirectErrorStream(true).start();
        try (BufferedReader output = systemctl.inputReader()) {
            List<String> lines = output.readAllLines();
            if (systemctl.waitFor() != 0) {
                throw new IOException("systemctl failed: " + lines);
            }
            return lines;
        }
    }

    /// @param lines the output of `systemctl list-sockets`
    static Optional<SocketUnits> parse(List<String> lines, int port) {
        Pattern row =
                Pattern.compile("\\S+:%d\\s+(\\S+\\.socket)\\s+(\\S+\\.service)".formatted(port));
        List<Matcher> rows = lines.stream().map(row::matcher).filter(Matcher::lookingAt).toList();
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(new SocketUnits(column(rows, 1), column(rows, 2)));
    }

    private static List<String> column(List<Matcher> rows, int group) {
        return rows.stream().map(it -> it.group(group)).distinct().toList();
    }

    /// Whether systemd holds the port for the packaged peer.
    public boolean isForPeer() {
        return sockets.contains("epmesh.socket");
    }

    /// An error text that names the units and tells the user what to do. It advises
    /// `--job-mode=ignore-requirements`, because a plain `systemctl stop` would also stop the
    /// services that require epmd.
    public String explanation() {
        if (isForPeer()) {
            return "systemd holds it for another epmesh peer, the service. Put your settings into"
                    + " /etc/epmesh.conf, and run 'sudo systemctl restart epmesh'";
        }
        String stop =
                ShellLine.advice(
                        "sudo systemctl stop --job-mode=ignore-requirements",
                        Stream.concat(sockets.stream(), services.stream()).toArray());
        return ("systemd holds it with %s, so nothing was stopped. Run %s, and repeat this command."
                        + " Nodes of OTP 23.3 or newer register again")
                .formatted(String.join(" ", sockets), stop);
    }
}

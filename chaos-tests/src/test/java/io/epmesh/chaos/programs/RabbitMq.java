package io.epmesh.chaos.programs;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Debian's RabbitMQ broker, as `bin/verify --long` unpacks it, started by its own scripts.
///
/// @param host where it runs
/// @param process its virtual machine
public record RabbitMq(Host host, Process process) {
    private static final Path UNPACKED = Peer.ROOT.resolve("target/otp/rabbitmq");

    /// Starts `rabbit@HOST`; [#awaitStart] waits until it is up.
    public static RabbitMq launch(Host host) throws IOException {
        Path home = prepare(host);
        Files.writeString(home.resolve("rabbitmq.conf"), "");
        ProcessBuilder builder = command(host, "rabbitmq-server");
        return new RabbitMq(
                host,
                builder.redirectErrorStream(true)
                        .redirectOutput(home.resolve("log").toFile())
                        .start());
    }

    private static Path prepare(Host host) throws IOException {
        Path home = Files.createDirectories(host.directory().resolve("rabbitmq"));
        Path cookie = Files.writeString(home.resolve(".erlang.cookie"), "chaos");
        Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
        return home;
    }

    /// Installs RabbitMQ's commands in a host's directory, from which they read `rabbitmq.conf` and
    /// `rabbitmq-env.conf`. They address the node configured there, by default `rabbit@HOST`.
    public static void install(Host host) throws IOException {
        install(host, UNPACKED, "");
    }

    /// Installs RabbitMQ 4 with its own Erlang, or skips the calling test.
    public static void installVersion4(Host host) throws IOException {
        Path fetched = Peer.ROOT.resolve("target/otp/rabbitmq4");
        assumeTrue(
                Files.exists(fetched.resolve("fetched")),
                "RabbitMQ 4: fetched by bin/verify --long, with micromamba");
        install(host, fetched.resolve("lib/rabbitmq"), "PATH='%s/bin':$PATH\n".formatted(fetched));
    }

    private static void install(Host host, Path unpacked, String preamble) throws IOException {
        Path home = prepare(host);
        Workplace workplace = Workplace.of(host);
        for (String program : List.of("rabbitmqctl", "rabbitmq-server", "rabbitmq-diagnostics")) {
            StringBuilder script = new StringBuilder("#!/bin/sh\n" + preamble);
            environment(home)
                    .forEach((name, value) ->
                            script.append("export %s='%s'\n".formatted(name, value)));
            script.append(
                    "export RABBITMQ_CONFIG_FILE='%s/rabbitmq'\n".formatted(host.directory()));
            // A detached broker has no standard output.
            script.append(
                    "[ \"$1\" != -detached ] || export RABBITMQ_LOGS='%s'\n"
                            .formatted(detachedLog(host)));
            script.append("exec '%s/sbin/%s' \"$@\"\n".formatted(unpacked, program));
            workplace.install(program, script.toString());
        }
    }

    /// The log of an installed broker that was started with `-detached`.
    public static Path detachedLog(Host host) {
        return host.directory().resolve("rabbitmq/detached.log");
    }

    /// Skips the calling test if there is no RabbitMQ.
    public static void assumeInstalled() {
        assumeTrue(Files.isDirectory(UNPACKED), "RabbitMQ: fetched by bin/verify --long");
    }

    public String fullName() {
        return "rabbit@" + host.name();
    }

    /// Waits until the broker has started.
    public void awaitStart() {
        // Retry, because `await_startup` fails at once while the node is not registered.
        eventually().untilAsserted(() -> ctl("await_startup", "--timeout", "" + HANG.toSeconds()));
    }

    /// Runs `rabbitmqctl` with these arguments, which must succeed.
    public String ctl(String... arguments) {
        return Commands.run(command(host, "rabbitmqctl", arguments)).orFail().out();
    }

    private static ProcessBuilder command(Host host, String script, String... arguments) {
        Path home = host.directory().resolve("rabbitmq");
        List<String> command = new ArrayList<>();
        command.add(UNPACKED.resolve("sbin").resolve(script).toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = host.process(command.toArray(String[]::new));
        builder.environment().putAll(environment(home));
        builder.environment().put("RABBITMQ_NODENAME", "rabbit@" + host.name());
        return builder;
    }

    private static Map<String, String> environment(Path home) {
        return Map.of(
                "HOME", home.toString(),
                "LC_ALL", "C.UTF-8",
                "RABBITMQ_MNESIA_BASE", home.resolve("mnesia").toString(),
                "RABBITMQ_LOG_BASE", home.resolve("logs").toString(),
                "RABBITMQ_LOGS", "-",
                "RABBITMQ_CONFIG_FILE", home.resolve("rabbitmq").toString(),
                "RABBITMQ_CONF_ENV_FILE", home.resolveSibling("rabbitmq-env.conf").toString(),
                "RABBITMQ_ENABLED_PLUGINS_FILE", home.resolve("plugins").toString());
    }
}

package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Raises internal timeouts of peers, commands and the Erlang client to [Polling#HANG], so that a
/// busy machine does not trigger them. This covers the timeouts that hardly any test needs to
/// expire. Chaos runs, the timing run and long runs keep the production values.
public final class Deadlines {
    private static final String OTHER_FLAGS = System.getenv().getOrDefault("ERL_ZFLAGS", "");

    /// A shell command that restores the Erlang client's production timeouts, for tests that freeze
    /// a peer.
    public static final String USUAL_FOR_CLIENT = "export ERL_ZFLAGS='%s'\n".formatted(OTHER_FLAGS);

    /// Whether the usual deadlines apply.
    public static final boolean ARE_USUAL = Timing.DECIDES || LongRun.IS_ON;

    private static final Map<String, String> LONG_TIMEOUTS =
            Map.of(
                    "EPMESH_JAVA_OPTIONS",
                    "-Depmesh.test.deadlines="
                            + entries("%s=%d", "session", "disk", "takeover", "stop", "source"),
                    "ERL_ZFLAGS",
                    "-epmesh times [%s] %s"
                            .formatted(
                                    entries(
                                            "{%s,%d}",
                                            "boot",
                                            "epmd_restart",
                                            "welcome",
                                            "register",
                                            "ask",
                                            "request",
                                            "rules",
                                            "candidates"),
                                    OTHER_FLAGS));

    private Deadlines() {}

    /// The environment variables for each process of a host. A container gets none, because
    /// containers are used only by chaos runs, which keep the production timeouts.
    static Map<String, String> variables(Entry entry) {
        return ARE_USUAL || entry instanceof Container ? Map.of() : LONG_TIMEOUTS;
    }

    private static String entries(String format, String... names) {
        return Stream.of(names)
                .map(name -> format.formatted(name, HANG_MILLIS))
                .collect(Collectors.joining(","));
    }
}

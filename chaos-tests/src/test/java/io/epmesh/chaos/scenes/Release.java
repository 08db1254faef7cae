package io.epmesh.chaos.scenes;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Path;
import java.util.List;

/// One version of epmesh.
///
/// @param name for the directory of its logs
/// @param launcher its `bin/epmesh`
/// @param libraries the directory with its Erlang applications
record Release(String name, String launcher, Path libraries) {

    /// What this build made, or the package in the property `epmesh.launcher`.
    ///
    /// @param libraries gets the compiled applications
    static Release ours(Path libraries) {
        if (System.getProperty("epmesh.launcher") != null) {
            return new Release(
                    "ours", Peer.LAUNCHER, Path.of(Peer.LAUNCHER).resolveSibling("../lib/erlang"));
        }
        Path _ = ErlangClient.install(libraries);
        return new Release("ours", Peer.LAUNCHER, libraries);
    }

    /// An unpacked package.
    static Release older(Path directory) {
        return new Release(
                "older",
                directory.resolve("bin/epmesh").toString(),
                directory.resolve("lib/erlang"));
    }

    /// The command for the `erl` of a node that listens at a port. The host's peer must be running.
    List<String> erl(CallerMode mode, Host host, int port) {
        String libs = "ERL_LIBS=" + libraries;
        // Without this setting, hidden nodes such as the callers do not use resumable streams
        // through a relay.
        String resume = "EPMESH_RESUME=true";
        return switch (mode) {
            case NO_SETTING -> List.of("erl");
            case ENV -> List.of("sh", "-c", env(host) + "\nexec erl \"$@\"", "erl");
            case CLIENT -> List.of("env", libs, resume, "erl", "-epmd_module", "epmesh_epmd");
            case LIBRARY ->
                    List.of(
                            "env",
                            libs,
                            resume,
                            "ERL_DIST_PORT=" + port,
                            "erl",
                            "-epmd_module",
                            "epmdless_client");
        };
    }

    private String env(Host host) {
        ProcessBuilder env = Peer.withApp(host.process(launcher, "env"));
        // COMPAT(0.10.0): it lacks the option, and always forwards.
        if (!name.equals("older")) {
            env.command().add("--forward");
        }
        env.environment().put("XDG_CACHE_HOME", host.directory().toString());
        env.environment().put("XDG_STATE_HOME", host.directory().toString());
        return Commands.run(env).orFail().out();
    }
}

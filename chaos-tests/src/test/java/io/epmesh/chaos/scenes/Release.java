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
/// @param callerFlags more flags for the `erl` of its callers
record Release(String name, String launcher, Path libraries, String callerFlags) {

    /// What this build made.
    ///
    /// @param libraries gets the compiled applications
    static Release ours(Path libraries) {
        Path _ = ErlangClient.install(libraries);
        return new Release("ours", Peer.LAUNCHER, libraries, "");
    }

    /// An unpacked package. Its callers give up after Erlang's usual time, because some of their
    /// calls hang. So a busy machine can only make it demand less of us.
    static Release older(Path directory) {
        return new Release(
                "older",
                directory.resolve("bin/epmesh").toString(),
                directory.resolve("lib/erlang"),
                "-kernel net_setuptime 7");
    }

    /// The command for the `erl` of a node that listens at a port. The host's peer must be running.
    List<String> erl(Way way, Host host, int port) {
        String libs = "ERL_LIBS=" + libraries;
        return switch (way) {
            case NO_SETTING -> List.of("erl");
            case ENV -> List.of("sh", "-c", env(host) + "\nexec erl \"$@\"", "erl");
            case CLIENT -> List.of("env", libs, "erl", "-epmd_module", "epmesh_epmd");
            case LIBRARY ->
                    List.of(
                            "env",
                            libs,
                            "ERL_DIST_PORT=" + port,
                            "erl",
                            "-epmd_module",
                            "epmdless_client");
        };
    }

    private String env(Host host) {
        ProcessBuilder env = Peer.withApp(host.process(launcher, "env"));
        env.environment().put("XDG_CACHE_HOME", host.directory().toString());
        return Commands.run(env).orFail().out();
    }
}

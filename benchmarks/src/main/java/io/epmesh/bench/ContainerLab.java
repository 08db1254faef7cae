package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts peers with a relay, and nodes that use them from other hosts of a [Lab], as containers
/// do.
///
/// @param epmesh the command
/// @param client the Erlang client's `ebin`
/// @param directory for the peers' data; it has the nodes' modules
/// @param seed the host that all peers join
record ContainerLab(Path epmesh, String client, Path directory, Path key, LabHost seed) {
    /// The command for a node. Busy waiting is off, since it would take processor time from the
    /// proxies under test.
    static final String ERL =
            "erl +S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none -noshell -start_epmd false"
                    + " -setcookie bench -kernel logger_level error";

    /// The start of the command of a node that uses the peer on `host`.
    static String erlWithPeer(LabHost host) {
        return "env EPMESH_PEER=%s %s -epmd_module epmesh_epmd".formatted(host.address(), ERL);
    }

    Process peer(LabHost host, LabHost container) throws IOException {
        return start(
                host,
                List.of(
                        epmesh.toString(),
                        "start",
                        "--host-name=" + host.name(),
                        "--gossip-address=" + host.address(),
                        "--join=" + seed.address(),
                        "--key-file=" + key,
                        "--relay=module",
                        "--register-allow=" + container.address(),
                        "--log-level=warning",
                        "--data-dir=" + directory.resolve(host.name())));
    }

    /// Polls until the host's peer has joined. `epmesh wait` is not used, because it would also
    /// wait for ordinary nodes to reread their hosts files.
    void awaitJoin(LabHost host) throws IOException, InterruptedException {
        String loop =
                "until \"$0\" status --format json | grep -q '\"joined\":true'; do sleep 0.1; done";
        Machine.run(host.inside(List.of("timeout", "2m", "sh", "-c", loop, epmesh.toString())));
    }

    Process node(LabHost host, String erl) throws IOException {
        List<String> command = new ArrayList<>(List.of(erl.split(" ", -1)));
        command.addAll(List.of("-pa", client, directory.toString()));
        return start(host, command);
    }

    Process start(LabHost host, List<String> command) throws IOException {
        return new ProcessBuilder(host.inside(command))
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}

package io.epmesh.cli.peer;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.Syntax;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Polling;
import io.epmesh.cli.terminal.Table;
import java.time.Duration;
import java.util.Optional;

/// The command `wait`.
public final class WaitCommand implements Command {
    private static final String HOST_IS_NEW =
            "this host is new to the mesh, and running nodes on other hosts may not resolve it yet."
                    + " That takes 6 s or more, so give a longer --timeout";

    private final PeerOptions peer;
    private String timeout = "60s";

    /// Why the last attempt failed; empty if the host is ready, or only its resolver is slow.
    private Optional<String> failure = Optional.empty();

    public WaitCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Waits until the peer has joined and its host is known.")
                .option("--timeout", "TIME", "how long, 1s to 1h; default: 60s", it -> timeout = it)
                .example("epmesh wait --timeout 30s");
    }

    @Override
    public int run() throws ConfigurationException {
        Polling polling = new Polling(time(), peer.timing());
        while (!isReady(polling.remaining()) && polling.pause()) {
            // the peer may be starting, or looking for others
        }
        if (failure.isPresent()) {
            peer.terminal().error(Table.printable(failure.get()));
            return ExitCode.NO;
        }
        peer.output().done("joined");
        return ExitCode.OK;
    }

    private Duration time() {
        return Syntax.TIME
                .reader()
                .apply(timeout)
                .orElseThrow(() ->
                        new UsageException(
                                "--timeout: '%s' (expected: %s)"
                                        .formatted(timeout, Syntax.TIME.expected())));
    }

    /// Polls the peer once. Readiness includes a complete hosts file, since the next command
    /// usually starts a node. If only a slow resolver holds that file up, the command waits, but
    /// succeeds at the timeout.
    private boolean isReady(Duration remaining) throws ConfigurationException {
        try (MeshClient client = peer.finder().openOwn(remaining)) {
            Readiness readiness = client.readiness(Optional.empty());
            failure =
                    readiness.joined()
                            ? obstacle(readiness).map(it -> "joined, but " + it)
                            : notJoined(readiness.reason());
            return readiness.isReachable() && !readiness.hostsPending();
        } catch (MeshClientException e) {
            failure = notJoined(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static Optional<String> obstacle(Readiness joined) {
        return joined.unwrittenHosts()
                .map(UnwrittenFile::sentence)
                .or(() -> Optional.of(HOST_IS_NEW).filter(_ -> joined.hostIsNew()));
    }

    private Optional<String> notJoined(String reason) {
        return Optional.of("not joined after %s: %s".formatted(timeout, reason));
    }
}

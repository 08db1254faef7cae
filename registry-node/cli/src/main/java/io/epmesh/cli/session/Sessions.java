package io.epmesh.cli.session;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.gossip.WriteOutcome;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/// Runs a command's action in a session, and turns its failures into messages and exit codes.
public final class Sessions {
    private final PeerOptions options;
    private final Set<Staleness> warnings = new HashSet<>();

    Sessions(PeerOptions options) {
        this.options = options;
    }

    /// Runs an action in a read-only session. A failure is printed as one sentence.
    public int query(SessionAction action) {
        return withSession(options.finder()::openToRead, action);
    }

    /// Like [#query], but asks the peer that would get a change, in order to plan that change.
    public int preview(SessionAction action) {
        return withSession(() -> options.finder().openForChange(options.sources()), action);
    }

    /// Like [#query], but if the peer does not know a full name, uses another listed peer that
    /// does. The first peer may be cut off from the mesh.
    public int queryAbout(String node, SessionAction action) {
        return withSession(() -> options.finder().openAbout(node), action);
    }

    private int withSession(Connector connector, SessionAction action) {
        try (MeshClient client = connector.open()) {
            int exitCode = action.run(client);
            client.warning().ifPresent(this::warn);
            return exitCode;
        } catch (ConfigurationException e) {
            options.terminal().error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        } catch (MeshClientException e) {
            options.terminal().error(String.valueOf(e.getMessage()));
            return exitCode(e);
        }
    }

    /// Warns that the peer's data may be stale, unless this command has already printed the same
    /// warning.
    public void warn(Staleness staleness) {
        if (warnings.add(staleness)) {
            options.terminal().error("warning: " + staleness.sentence());
        }
    }

    public static int exitCode(MeshClientException e) {
        return switch (e) {
            case MeshClientException.Refused _ -> ExitCode.NO;
            case MeshClientException.Bug _ -> ExitCode.BUG;
            case MeshClientException.Unreachable _, MeshClientException.NotEpmesh _ ->
                    ExitCode.NO_PEER;
        };
    }

    /// Asks the peer to write, and prints the outcome.
    public int write(String done, Function<MeshClient, WriteOutcome> write) {
        return write((_, _) -> options.output().done(done), write);
    }

    public int write(Success success, Function<MeshClient, WriteOutcome> write) {
        return change(client ->
                switch (write.apply(client)) {
                    case WriteOutcome.Done done -> {
                        success.print(client, done);
                        yield ExitCode.OK;
                    }
                    case WriteOutcome.Refused(String reason) -> refused(reason);
                    case WriteOutcome.Unknown(String reason) -> unknown(reason);
                });
    }

    /// Runs an action in a session that may write. A failure is printed as one sentence.
    public int change(SessionAction action) {
        return withSession(options.finder()::openToWrite, action);
    }

    public int refused(String reason) {
        options.terminal().error("refused: " + reason);
        return ExitCode.NO;
    }

    public int unknown(String reason) {
        options.terminal().error("outcome unknown; the change may have taken effect: " + reason);
        return ExitCode.NO_PEER;
    }

    private interface Connector {
        MeshClient open() throws ConfigurationException, MeshClientException;
    }

    public interface Success {
        void print(MeshClient client, WriteOutcome.Done done);
    }

    public interface SessionAction {
        /// Returns the exit code.
        int run(MeshClient client) throws MeshClientException;
    }
}

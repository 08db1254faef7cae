package io.epmesh.gossip.stack;

import io.epmesh.gossip.discovery.JoinProblem;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/// Takes over the log of a running stack. JGroups logs an error for each message that a fault
/// costs, so its lines appear only at the level `debug`. The last complaint of discovery or
/// encryption is kept, since it may be why a peer stays alone. Thread-safe.
final class StackLog extends Handler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StackLog.class.getName());
    private static final Logger JGROUPS = Logger.getLogger("org.jgroups");

    /// The classes whose complaints matter: by JGroups' names, and all plug-ins in their packages.
    private static final Pattern TELLING =
            Pattern.compile(
                    ".*(PING|Discovery|GOSSIP|ENCRYPT|Encrypt|AUTH).*|org\\.jgroups\\.protocols\\.(?!pbcast)[a-z].*");

    private volatile Optional<JoinProblem> complaint = Optional.empty();

    StackLog() {
        JGROUPS.setUseParentHandlers(false);
        JGROUPS.addHandler(this);
    }

    Optional<JoinProblem> complaint() {
        return complaint;
    }

    /// The peer has found others, so earlier complaints no longer matter.
    void clear() {
        complaint = Optional.empty();
    }

    @Override
    public void publish(LogRecord line) {
        String text =
                line.getMessage()
                        + (line.getThrown() == null
                                ? ""
                                : ": " + StackException.messages(line.getThrown()));
        LOG.log(System.Logger.Level.DEBUG, "JGroups: {0}", text);
        if (line.getLevel().intValue() >= Level.WARNING.intValue()
                && TELLING.matcher(String.valueOf(line.getSourceClassName())).matches()) {
            complaint =
                    Optional.of(
                            new JoinProblem(
                                    StackException.SETTING,
                                    "JGroups reports: " + text,
                                    "check that protocol's attributes; log-level = debug shows more"));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        JGROUPS.removeHandler(this);
    }
}

package io.epmesh.gossip.stack;

import io.epmesh.gossip.discovery.JoinProblem;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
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

    /// The classes of JGroups whose complaints matter.
    private static final Pattern TELLING =
            Pattern.compile(".*(PING|Discovery|GOSSIP|ENCRYPT|Encrypt|AUTH).*");

    private static final Pattern PLUGIN =
            Pattern.compile("org\\.jgroups\\.protocols\\.(?!pbcast)[a-z].*");

    /// A plug-in does not say that its server is back: it stops complaining. JGroups' usual stacks
    /// ask it at least every 45 s.
    private static final Duration QUIET = Duration.ofMinutes(1);

    /// A final period, and the options of `KUBE_PING`, which would leave no room for the reason.
    private static final Pattern NOISE = Pattern.compile("\\.$|, headers=\\{[^\\]]*");

    private record Heard(JoinProblem problem, long nanos) {}

    private final LongSupplier nanos;
    private volatile Optional<JoinProblem> complaint = Optional.empty();
    private volatile Optional<Heard> ofPlugin = Optional.empty();

    StackLog() {
        this(System::nanoTime);
    }

    StackLog(LongSupplier nanos) {
        this.nanos = nanos;
        JGROUPS.setUseParentHandlers(false);
        JGROUPS.addHandler(this);
    }

    Optional<JoinProblem> complaint() {
        return ofPlugin.filter(it -> nanos.getAsLong() - it.nanos() < QUIET.toNanos())
                .map(Heard::problem)
                .or(() -> complaint);
    }

    /// The peer has found others or its source, so earlier complaints no longer matter. Those of a
    /// plug-in do: without its server, no further peer can join.
    void clear() {
        complaint = Optional.empty();
    }

    @Override
    public void publish(LogRecord line) {
        String text = NOISE.matcher(String.valueOf(line.getMessage())).replaceAll("");
        if (line.getThrown() != null) {
            text += ": " + StackException.messages(line.getThrown());
        }
        LOG.log(System.Logger.Level.DEBUG, "JGroups: {0}", text);
        if (line.getLevel().intValue() < Level.WARNING.intValue()) {
            return;
        }
        String source = String.valueOf(line.getSourceClassName());
        if (PLUGIN.matcher(source).matches()) {
            String advice =
                    "check its server, credentials and attributes; this clears a minute after the last failure";
            ofPlugin = Optional.of(new Heard(problem(text, advice), nanos.getAsLong()));
        } else if (TELLING.matcher(source).matches()) {
            String advice = "check that protocol's attributes; log-level = debug shows more";
            complaint = Optional.of(problem(text, advice));
        }
    }

    private static JoinProblem problem(String text, String advice) {
        return new JoinProblem(StackException.SETTING, "JGroups reports: " + text, advice);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        JGROUPS.removeHandler(this);
    }
}

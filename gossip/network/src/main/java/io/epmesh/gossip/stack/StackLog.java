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

/// Intercepts JGroups' log while a stack runs. JGroups logs an error for every message that a
/// network fault loses, so its output is passed on only at the level `debug`. The last warning of a
/// discovery or encryption protocol is kept, since it may explain why this peer finds no others.
/// Thread-safe.
final class StackLog extends Handler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StackLog.class.getName());
    private static final Logger JGROUPS = Logger.getLogger("org.jgroups");

    /// Matches the JGroups classes whose warnings are kept: discovery, encryption and
    /// authentication.
    private static final Pattern RELEVANT_CLASSES =
            Pattern.compile(".*(PING|Discovery|GOSSIP|ENCRYPT|Encrypt|AUTH).*");

    private static final Pattern PLUGIN =
            Pattern.compile("org\\.jgroups\\.protocols\\.(?!pbcast)[a-z].*");

    /// How long a plug-in's warning is reported. A plug-in logs nothing when its server recovers,
    /// so recovery shows only as a lack of warnings. JGroups' usual stacks run discovery at least
    /// every 45 s.
    private static final Duration WARNING_LIFETIME = Duration.ofMinutes(1);

    /// Matches text that is removed from messages: a final period, and the request options that
    /// `KUBE_PING` logs, which would push the reason beyond the length limit of a reported problem.
    private static final Pattern NOISE = Pattern.compile("\\.$|, headers=\\{[^\\]]*");

    private record Heard(JoinProblem problem, long nanos) {}

    private final LongSupplier nanos;
    private volatile Optional<JoinProblem> lastWarning = Optional.empty();
    private volatile Optional<Heard> ofPlugin = Optional.empty();

    StackLog() {
        this(System::nanoTime);
    }

    StackLog(LongSupplier nanos) {
        this.nanos = nanos;
        JGROUPS.setUseParentHandlers(false);
        JGROUPS.addHandler(this);
    }

    Optional<JoinProblem> lastWarning() {
        return ofPlugin.filter(it -> nanos.getAsLong() - it.nanos() < WARNING_LIFETIME.toNanos())
                .map(Heard::problem)
                .or(() -> lastWarning);
    }

    /// Discards the kept warning, after this peer has found other peers or its discovery source. A
    /// plug-in's warning stays, because no further peer can join while the plug-in's server fails.
    void clear() {
        lastWarning = Optional.empty();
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
        } else if (RELEVANT_CLASSES.matcher(source).matches()) {
            String advice = "check that protocol's attributes; log-level = debug shows more";
            lastWarning = Optional.of(problem(text, advice));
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

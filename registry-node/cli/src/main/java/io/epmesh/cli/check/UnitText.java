package io.epmesh.cli.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The settings of the peer's unit and its drop-ins. The values stay as they are written, so that
/// systemd interprets them for the rehearsal as it does for the peer.
///
/// @param lines each `KEY=VALUE` of `[Service]`, in the order in which systemd reads them
/// @param conditions the lines of `[Unit]` that can forbid a start, such as `AssertPathExists=`
record UnitText(List<String> lines, List<String> conditions) {
    /// The keys that say what runs, when it ends, and where its output goes. All other keys
    /// describe the process's rights and environment.
    private static final Pattern LIFECYCLE =
            Pattern.compile(
                    "(Exec(Condition|Start|Reload|Stop)|Restart|Timeout|Standard|StartLimit"
                            + "|RuntimeMax|FileDescriptorStore)\\w*=.*"
                            + "|(Type|ExitType|Sockets|PIDFile|BusName|NotifyAccess|WatchdogSec"
                            + "|RemainAfterExit|SuccessExitStatus|FailureAction)=.*");

    private static final Pattern START =
            Pattern.compile("ExecStart=([-:+!]*)(/\\S+)\\s+start(\\s.*|)");

    /// A command line that runs `PROGRAM start`.
    ///
    /// @param prefix systemd's special characters before the program
    /// @param arguments the text after `start`
    record Start(String prefix, Path program, String arguments) {}

    /// @param text the output of `systemctl cat`
    static UnitText parse(String text) {
        List<String> lines = new ArrayList<>();
        List<String> conditions = new ArrayList<>();
        String section = "";
        String joined = text.replaceAll("(?m)^[ \\t]*[#;].*\\R?", "").replaceAll("\\\\\\R", " ");
        for (String line : joined.lines().map(String::strip).toList()) {
            if (line.startsWith("[")) {
                section = line;
            } else if (section.equals("[Service]") && line.contains("=")) {
                lines.add(line.replaceFirst("\\s*=\\s*", "="));
            } else if (section.equals("[Unit]") && line.matches("(Assert|Condition)\\w+\\s*=.*")) {
                conditions.add(line);
            }
        }
        return new UnitText(lines, conditions);
    }

    /// The unit's command; empty if it is anything else, such as a shell script.
    Optional<Start> start() {
        return last("ExecStart=")
                .map(START::matcher)
                .filter(Matcher::matches)
                .map(it -> new Start(it.group(1), Path.of(it.group(2)), it.group(3)));
    }

    /// Whether the unit runs commands before the peer, which may create the peer's files.
    boolean hasPreparation() {
        return last("ExecStartPre=").filter(it -> !it.endsWith("=")).isPresent();
    }

    /// The value of a key that has only one; empty if it is not set, or was reset.
    Optional<String> value(String key) {
        return last(key + "=").map(it -> withPeersName(valueOf(it))).filter(it -> !it.isEmpty());
    }

    /// The names in `StateDirectory=`, which are relative to `/var/lib`.
    List<String> stateDirectories() {
        return lines.reversed().stream()
                .filter(it -> it.startsWith("StateDirectory="))
                .map(it -> withPeersName(valueOf(it)))
                .takeWhile(it -> !it.isEmpty())
                .flatMap(it -> Stream.of(it.split("\\s+", -1)))
                .map(it -> it.replaceAll("[\"']|:.*", ""))
                .toList();
    }

    private static String valueOf(String line) {
        return line.substring(line.indexOf('=') + 1);
    }

    private Optional<String> last(String prefix) {
        return lines.reversed().stream().filter(it -> it.startsWith(prefix)).findFirst();
    }

    /// A unit that runs the rehearsal in place of the peer. It depends on no other unit.
    String rehearsal(Path input, Path output) {
        Start start = start().orElseThrow();
        List<String> service = new ArrayList<>(lines);
        service.removeIf(LIFECYCLE.asMatchPredicate());
        if (lines.stream().anyMatch(it -> it.matches("(Load|Set|Import)Credential\\w*=.+"))) {
            // The configuration may name a credential by its path, which has the unit's name.
            service.add("BindReadOnlyPaths=-%d:/run/credentials/" + ServiceUnit.NAME);
        }
        service.add(
                "ExecStart=%s%s %s%s"
                        .formatted(
                                start.prefix(),
                                start.program(),
                                Rehearser.COMMAND,
                                start.arguments()));
        // Without RuntimeDirectoryPreserve, systemd would delete the running peer's directory.
        return """
        [Unit]
        Description=epmesh config check
        DefaultDependencies=no
        [Service]
        %s
        Type=oneshot
        RuntimeDirectoryPreserve=yes
        TimeoutStartSec=%d
        StandardInput=file:%s
        StandardOutput=file:%s
        StandardError=inherit
        """
                .formatted(
                        withPeersName(String.join("\n", service)),
                        ConfigCheck.TIMEOUT_SECONDS,
                        input,
                        output);
    }

    /// A unit that only writes a line to `output`, if systemd would start the peer's unit.
    String conditionTest(Path output) {
        return """
        [Unit]
        Description=epmesh config check
        DefaultDependencies=no
        %s
        [Service]
        Type=oneshot
        ExecStart=/bin/sh -c "echo started"
        StandardOutput=file:%s
        """
                .formatted(withPeersName(String.join("\n", conditions)), output);
    }

    /// Resolves the specifiers for the unit's name, since the rehearsal's unit has another name.
    private static String withPeersName(String text) {
        return Pattern.compile("%.")
                .matcher(text)
                .replaceAll(it ->
                        switch (it.group()) {
                            case "%n" -> ServiceUnit.NAME;
                            case "%N", "%p", "%P", "%j", "%J" -> "epmesh";
                            default -> Matcher.quoteReplacement(it.group());
                        });
    }
}

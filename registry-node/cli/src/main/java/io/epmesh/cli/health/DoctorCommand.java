package io.epmesh.cli.health;

import io.epmesh.addon.dns.DnsClient;
import io.epmesh.addon.relay.api.PeerAccess;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.NextStart;
import io.epmesh.api.config.Obstacle;
import io.epmesh.api.config.PortBase;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.check.ConfigCheck;
import io.epmesh.cli.check.Rehearser;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.NodeFinder;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.doctor.Doctor;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResultJson;
import io.epmesh.doctor.report.Report;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The command `doctor`.
public final class DoctorCommand implements Command {
    private final PeerOptions peer;
    private final Rehearser rehearser;
    private @Nullable String node;
    private @Nullable Path cookieFile;

    public DoctorCommand(PeerOptions peer, Rehearser rehearser) {
        this.peer = peer;
        this.rehearser = rehearser;
    }

    @Override
    public Usage usage() {
        return peer.usage("Checks this host's peer, or finds out why a node cannot be reached.")
                .optionalOperand(
                        "NODE",
                        "full name of the node that cannot be reached, or NAME.epmesh.internal",
                        text -> node = text)
                .option(
                        "--cookie-file",
                        "FILE",
                        "also check that NODE has the cookie in this file",
                        text -> cookieFile = Arguments.file("--cookie-file", text))
                .note(
                        "Run it as root, so that it can read the peer's files. The exit"
                                + " code is 1 if a line says WRONG, or if a check failed to run. A"
                                + " line with ? was not checked.")
                .example("epmesh doctor")
                .example("epmesh doctor rabbit@h2 --cookie-file ~/.erlang.cookie");
    }

    @Override
    public int run() throws InterruptedException {
        Report report = report();
        List<CheckResult> results = report.results();
        peer.output().print(() -> print(report), out -> CheckResultJson.write(out, results));
        return results.stream().allMatch(CheckResult::isOk) ? ExitCode.OK : ExitCode.NO;
    }

    private Report report() throws InterruptedException {
        try {
            String name = node == null ? "" : node.replaceFirst("\\.$", "");
            if (node != null && (name.contains("@") || !DnsClient.isInMeshZone(name))) {
                return node(Arguments.node(fullName(node)));
            }
            if (cookieFile != null) {
                throw new UsageException("--cookie-file needs NODE, the name of one node");
            }
            return Report.of(node == null ? host() : peer.doctor().discovery(name, peer.port()));
        } catch (ConfigurationException e) {
            return Report.of(Doctor.host(e));
        }
    }

    private Report node(FullName name) throws ConfigurationException {
        Optional<Cookie> cookie =
                Optional.ofNullable(cookieFile)
                        .map(it -> Arguments.cookie(it, peer.terminal().environment()));
        Sources sources = peer.local().sourcesOfPeer().orElse(peer.sources());
        HostFacts facts = HostFacts.read(peer.terminal().environment());
        Path dataDir = Configuration.of(sources, facts).dataDir();
        Optional<PeerAccess> access = Optional.empty();
        boolean isForwarded = peer.isForwarded();
        if (isForwarded || isSet("EPMESH_PEER")) {
            try (MeshClient client = peer.finder().openAsNode(name.toString())) {
                access = Optional.of(new PeerAccess(client, isForwarded, peer.timing().session()));
            } catch (MeshClientException e) {
                String advice =
                        "check that peer, or correct "
                                + (isForwarded ? "EPMESH_VIA" : "EPMESH_PEER");
                return Report.of(
                        List.of(CheckResult.wrong("mesh", String.valueOf(e.getMessage()), advice)));
            }
        }
        return peer.doctor().node(name, peer.port(), access, dataDir, cookie);
    }

    private boolean isSet(String variable) {
        return !peer.terminal().environment().getOrDefault(variable, "").isEmpty();
    }

    private void print(Report report) {
        Terminal terminal = peer.terminal();
        report.summed().stream().filter(it -> !it.isHardening()).forEach(this::print);
        List<CheckResult> hardening =
                report.results().stream().filter(CheckResult::isHardening).toList();
        if (!hardening.isEmpty()) {
            terminal.printLine("");
            terminal.printLine("To harden this host:");
            hardening.forEach(it ->
                    terminal.printLine(
                            "- %s: %s; %s".formatted(it.step(), it.text(), it.advice())));
        }
        report.callers().ifPresent(terminal::printLine);
    }

    private void print(CheckResult result) {
        peer.terminal()
                .printLine("%-5s %s: %s".formatted(label(result), result.step(), result.text()));
        if (!result.advice().isEmpty()) {
            peer.terminal().printLine("      -> " + result.advice());
        }
    }

    /// Completes a name without `@` to the full name of a node on this host, as `epmesh lookup`
    /// does.
    private String fullName(String name) throws ConfigurationException {
        if (name.contains("@")) {
            return name;
        }
        try (MeshClient client = peer.finder().openAsNode(name)) {
            Optional<NodeEntry> known = NodeFinder.findOnThisHost(client, name);
            if (known.isPresent()) {
                return known.get().node().toString();
            }
        } catch (MeshClientException noPeer) {
            // The check reports a missing peer.
        }
        return name + "@" + HostFacts.read(peer.terminal().environment()).names().getFirst();
    }

    private static String label(CheckResult result) {
        if (!result.isChecked()) {
            return "?";
        }
        if (!result.isOk()) {
            return "WRONG";
        }
        return result.advice().isEmpty() ? "ok" : "note";
    }

    private List<CheckResult> host() throws ConfigurationException, InterruptedException {
        Sources own = peer.sources();
        Optional<Sources> ofPeer = peer.local().sourcesOfPeer();
        HostFacts facts = HostFacts.read(peer.terminal().environment());
        List<EndpointArgument> listed =
                ofPeer.isEmpty() ? peer.finder().listedElsewhere() : List.of();
        if (!listed.isEmpty()) {
            return listed.stream().map(this::listedPeer).toList();
        }
        if (ofPeer.isEmpty()) {
            Configuration next = Configuration.of(PortBase.withSaved(own, facts), facts);
            return peer.doctor().host(next, next.settings(), List.of());
        }
        Configuration running = Configuration.of(ofPeer.get(), facts);
        NextStart edited = NextStart.read(own, facts);
        List<Setting> given = edited.configuration().map(Configuration::settings).orElse(List.of());
        boolean isEdited =
                !edited.errors().isEmpty()
                        || !running.changesIn(given).isEmpty()
                        || hasRemovedLine(given);
        List<Obstacle> obstacles =
                isEdited
                        ? new ConfigCheck(peer.terminal(), rehearser, peer.config())
                                .restart(peer.port())
                                .obstacles()
                        : List.of();
        return peer.doctor().host(running, given, obstacles);
    }

    /// Checks a peer of `EPMESH_PEER`, on a host that has none of its own.
    private CheckResult listedPeer(EndpointArgument listed) {
        String step = "peer " + listed.host().orElseThrow();
        try (MeshClient client = peer.finder().openListed(listed)) {
            Readiness readiness = client.readiness(Optional.empty());
            return readiness.joined()
                    ? CheckResult.ok(step, "answers this host, and has joined its mesh")
                    : CheckResult.wrong(step, "has not joined its mesh", readiness.reason());
        } catch (MeshClientException e) {
            return CheckResult.wrong(
                    step,
                    String.valueOf(e.getMessage()),
                    "run 'epmesh doctor' on that host, or correct EPMESH_PEER");
        }
    }

    /// Whether the running peer has a setting from a line that is no longer in the file.
    private boolean hasRemovedLine(List<Setting> given) throws ConfigurationException {
        List<String> unset =
                given.stream()
                        .filter(it -> it.origin().equals("default"))
                        .map(Setting::key)
                        .toList();
        return peer.config().isPresent()
                && peer.local().settingsOfPeer().stream()
                        .filter(it -> it.origin().startsWith("file " + peer.config().get() + ":"))
                        .anyMatch(it -> unset.contains(it.key()));
    }
}

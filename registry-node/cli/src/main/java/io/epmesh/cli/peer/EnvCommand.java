package io.epmesh.cli.peer;

import io.epmesh.addon.dns.hosts.Inetrc;
import io.epmesh.addon.dns.hosts.ResolverFile;
import io.epmesh.addon.tls.ErlFlags;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.DirectoryTrust;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.PortBase;
import io.epmesh.api.config.Secrets;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Words;
import io.epmesh.base.files.FileErrors;
import io.epmesh.base.system.ShellLine;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command `env`.
public final class EnvCommand implements Command {
    private static final String INETRC = "ERL_INETRC";

    private final PeerOptions peer;
    private @Nullable Path extended;
    private boolean client;
    private boolean forward;
    private boolean tls;
    private boolean ipv6;

    public EnvCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Prints the variables with which nodes use the whole mesh.")
                .option(
                        "--extend",
                        "FILE",
                        "an application's own inetrc, to which the settings are added",
                        text -> extended = Arguments.file("--extend", text))
                .flag(
                        List.of("--client"),
                        "recommended: nodes load epmesh's Erlang client, and reach every node and mapping directly. Needs OTP 25 or newer, and no rebuild",
                        () -> client = true)
                .flag(
                        List.of("--forward"),
                        "for nodes without the client: mapped hosts without epmd, and containers behind a relay, resolve to loopback addresses, where the peer forwards connections to their nodes. All other ports of such a host then lead to this host",
                        () -> forward = true)
                .flag(
                        List.of("--tls"),
                        "nodes encrypt their connections with this host's certificate",
                        () -> tls = true)
                .flag(List.of("--ipv6"), "nodes connect over IPv6", () -> ipv6 = true)
                .note(
                        "By default, nodes only learn the mesh's host names. To reach a mapped node whose host has no epmd, they need --client, or --forward if that host is not in DNS. Only nodes that start afterwards in this shell are affected.")
                .note(
                        "It also works before the peer has started. If the peer runs as"
                                + " another user with its own data-dir, name that in"
                                + " EPMESH_DATA_DIR.")
                .example(Words.CLIENT_LINE)
                .example("eval \"$(epmesh env)\"");
    }

    @Override
    public int run() throws IOException {
        int exit = ExitCode.BUG;
        try {
            exit = tryToPrint();
            return exit;
        } finally {
            if (tls && exit != ExitCode.OK && peer.format == Format.TABLE) {
                // Print flags that stop nodes from starting without TLS, and then "false": eval
                // ignores our exit code, and returns that of the last printed command.
                ErlFlags.refusing(environment()).forEach(this::export);
                peer.terminal().out().println("false");
            }
        }
    }

    private int tryToPrint() throws IOException {
        try {
            // A node may start before its peer. Then the configuration says where the peer will be.
            HostFacts host = HostFacts.read(environment());
            Optional<Sources> ofPeer = peer.local().sourcesOfSupportedPeer();
            Sources sources =
                    ofPeer.isPresent()
                            ? asSeenHere(ofPeer.get(), host)
                            : PortBase.withSaved(peer.sources(), host);
            return print(Configuration.of(sources, host), host);
        } catch (ConfigurationException e) {
            // Reported here, so that the reason comes before the flags that stop the nodes.
            peer.terminal().error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
    }

    /// Adjusts the running peer's `data-dir` to the path that this process sees. A container may
    /// have the directory at another path, or not at all.
    private Sources asSeenHere(Sources ofPeer, HostFacts host) throws ConfigurationException {
        Configuration configuration = Configuration.of(ofPeer, host);
        if (!isMissing(configuration.dataDir())) {
            return ofPeer;
        }
        Path named = peer.dataDir(host);
        if (!named.equals(host.stateDir()) && !isMissing(named)) {
            return ofPeer.with(new Setting(ConfigurationKey.DATA_DIR.key(), "" + named, "env"));
        }
        if (configuration.dns().isPresent()) {
            peer.terminal()
                    .error(
                            ("the peer's files are not in %s here, so nodes get no host names from"
                                            + " the mesh. Check with 'epmesh doctor' that the peer"
                                            + " can write them. In a container, mount its data"
                                            + " directory, and name that path in EPMESH_DATA_DIR")
                                    .formatted(configuration.dataDir()));
        }
        return ofPeer;
    }

    /// Whether the directory lacks the files of a running peer. A peer writes its identity before
    /// it answers requests, and its hosts file soon after.
    private static boolean isMissing(Path dataDir) {
        return Stream.of("identity", Inetrc.HOSTS_FILE_NAME)
                .allMatch(name -> Files.notExists(dataDir.resolve(name)));
    }

    private int print(Configuration configuration, HostFacts host)
            throws ConfigurationException, IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        try {
            if (client) {
                variables.putAll(ClientVariables.of(environment()));
            }
            Map<String, String> soFar = new HashMap<>(environment());
            soFar.putAll(variables);
            if (tls) {
                variables.putAll(
                        ErlFlags.variables(
                                configuration,
                                peer.dataDir(host),
                                ipv6 || hasOnlyIpv6(host),
                                soFar));
            } else if (ipv6) {
                variables.putAll(ErlFlags.forIpv6(soFar));
            }
        } catch (IOException e) {
            peer.terminal().error(String.valueOf(e.getMessage()));
            return ExitCode.NO;
        }
        Optional<InetSocketAddress> dns = configuration.dns().filter(it -> it.getPort() != 0);
        if (dns.isPresent()) {
            String hosts = forward ? Inetrc.FORWARD_HOSTS_FILE_NAME : Inetrc.HOSTS_FILE_NAME;
            Inetrc inetrc = new Inetrc(dns.get(), configuration.dataDir().resolve(hosts));
            file(inetrc.after(applicationSettings(configuration.dataDir())), configuration)
                    .ifPresent(it -> variables.put(INETRC, it.toString()));
            checkAccess(configuration.dataDir());
            if (!configuration.dataDir().equals(peer.dataDir(host))) {
                checkOwner(configuration.dataDir());
            }
        } else if (!(tls || client || ipv6) || forward || extended != null) {
            peer.terminal()
                    .error(
                            "the peer has no DNS port: it is off, or was taken at the start."
                                    + " Set dns to a free ADDRESS:PORT and restart the peer");
            return ExitCode.NO;
        }
        int port = peer.port();
        if (port != Configuration.EPMD_PORT
                || !environment().getOrDefault("ERL_EPMD_PORT", "" + port).equals("" + port)) {
            variables.put("ERL_EPMD_PORT", Integer.toString(port));
        }
        switch (peer.format) {
            case JSON -> peer.output().json(out -> MeshJson.texts(out, variables));
            case TABLE -> {
                variables.forEach(this::export);
                if (!variables.containsKey(INETRC) && namesLostFile(configuration.dataDir())) {
                    peer.terminal().out().println("unset " + INETRC);
                }
            }
        }
        return ExitCode.OK;
    }

    private static boolean hasOnlyIpv6(HostFacts host) {
        return !host.addresses().isEmpty()
                && host.addresses().stream().allMatch(Inet6Address.class::isInstance);
    }

    /// Warns if this user cannot read the hosts file, because Erlang silently treats such a file as
    /// empty.
    private void checkAccess(Path dataDir) {
        Path hosts = dataDir.resolve(Inetrc.HOSTS_FILE_NAME);
        if (FileErrors.isUnreadable(hosts)) {
            peer.terminal()
                    .error(
                            ("this user cannot read %s, so its nodes get no host names from the"
                                            + " mesh. Let other users enter that directory:"
                                            + " chmod o+x %s")
                                    .formatted(hosts, ShellLine.quote(dataDir)));
        }
    }

    /// Warns if another user controls the data directory. This is not an error, because peers
    /// commonly run as a dedicated user.
    private void checkOwner(Path dataDir) throws IOException {
        Optional<String> doubt = DirectoryTrust.untrustedReason(dataDir);
        if (doubt.isPresent()) {
            peer.terminal()
                    .error(
                            ("%s, so another user decides where your nodes' host names lead. If"
                                            + " that is the peer's user, set EPMESH_DATA_DIR=%s")
                                    .formatted(doubt.get(), ShellLine.quote(dataDir)));
        }
    }

    private void export(String name, String value) {
        peer.terminal().out().println("export " + name + "=" + quoted(value));
    }

    /// Quotes a value for both sh and systemd. It uses a single pair of quotes, because systemd
    /// does not concatenate quoted parts as a shell does.
    private static String quoted(String value) {
        return value.contains("'")
                ? '"' + value.replaceAll("[\"\\\\$`]", "\\\\$0") + '"'
                : "'" + value + "'";
    }

    /// Whether `ERL_INETRC` names a file from an earlier `epmesh env` that has since been deleted.
    /// That may be a per-user copy, this peer's inetrc, or an inetrc whose whole data directory is
    /// gone.
    private boolean namesLostFile(Path dataDir) {
        Path file = Path.of(environment().getOrDefault(INETRC, ""));
        Path directory = file.resolveSibling("");
        boolean isOfPeer =
                (file.endsWith(Inetrc.FILE_NAME) || file.endsWith(Inetrc.FORWARD_FILE_NAME))
                        && (directory.equals(dataDir) || Files.notExists(directory));
        return Files.notExists(file) && (isOfPeer || InetrcCopies.isCopy(file));
    }

    /// The application's own inetrc settings; usually empty.
    private String applicationSettings(Path dataDir) throws ConfigurationException {
        String named =
                extended != null ? extended.toString() : environment().getOrDefault(INETRC, "");
        if (named.isEmpty()) {
            return "";
        }
        Path file = Path.of(named);
        if (extended == null && (InetrcCopies.isPlain(file) || namesLostFile(dataDir))) {
            if (InetrcCopies.isExtended(file)
                    || !(InetrcCopies.isPlain(file) || dataDir.equals(file.getParent()))) {
                peer.terminal()
                        .error(
                                ("%s: %s is gone. If it had settings of yours, set %1$s to your own"
                                                + " inetrc, and repeat this command")
                                        .formatted(INETRC, named));
            }
            return "";
        }
        String origin = extended != null ? "--extend" : INETRC;
        if (extended != null && Files.exists(extended) && !Files.isRegularFile(extended)) {
            throw new ConfigurationException(
                    "--extend: %s is not a regular file (expected: an inetrc file)"
                            .formatted(named));
        }
        try {
            String own = Inetrc.ownPart(new ResolverFile(file).read());
            // Reject secrets and other kinds of file: --extend would damage them, and a copy could
            // be read by all users. A token that starts with % has the form of a comment.
            if (!Inetrc.isInetrc(own)
                    || (Inetrc.hasOnlyComments(own) && Secrets.mayBeSecret(own))) {
                throw new ConfigurationException(
                        ("%s: %s is not an inetrc, and was left as it is (expected: settings of"
                                        + " Erlang's resolver that each end in a dot,"
                                        + " such as '{lookup, [native]}.')")
                                .formatted(origin, named));
            }
            if (Inetrc.hasOwnServers(own)) {
                peer.terminal()
                        .error(
                                named
                                        + " sets resolv_conf. Its name servers stay first, so the"
                                        + " mesh only gets the queries that they answer with"
                                        + " nothing");
            }
            if (Inetrc.hasOwnHostsFile(own)) {
                peer.terminal()
                        .error(
                                named
                                        + " needs its own hosts file. Erlang follows only one, so a"
                                        + " node knows the hosts that the mesh had at its start");
            }
            return own;
        } catch (IOException e) {
            throw new ConfigurationException(
                    "%s: cannot read %s: %s (expected: an inetrc file)"
                            .formatted(origin, named, FileErrors.reason(e)));
        }
    }

    /// Uses the peer's inetrc if it has this text and this user can read it. Otherwise writes a
    /// copy for the user.
    private Optional<Path> file(String text, Configuration configuration)
            throws ConfigurationException {
        Path ofPeer =
                configuration
                        .dataDir()
                        .resolve(forward ? Inetrc.FORWARD_FILE_NAME : Inetrc.FILE_NAME);
        try {
            if (extended != null) {
                new ResolverFile(extended).write(text);
                return Optional.of(extended.toAbsolutePath());
            }
            if (new ResolverFile(ofPeer).has(text)) {
                return Optional.of(ofPeer.toAbsolutePath());
            }
            String identity =
                    "%s %s %s"
                            .formatted(
                                    configuration.host().names().getFirst(),
                                    ofPeer,
                                    configuration.dns());
            return Optional.of(
                    new InetrcCopies(environment()).write(text, identity).toAbsolutePath());
        } catch (IOException e) {
            String problem =
                    "cannot write %s: %s"
                            .formatted(extended != null ? extended : "an inetrc for this user", e);
            boolean fits =
                    Inetrc.ownPart(text).isEmpty()
                            && Files.isReadable(ofPeer)
                            && Inetrc.missedHostsFile(Path.of("/"), ofPeer).isEmpty();
            if (extended != null || !(fits || tls || client)) {
                throw new ConfigurationException(
                        problem + " (expected: write access to its directory)");
            }
            // A service user may have no home, and its node must still start.
            peer.terminal()
                    .error(
                            "%s. Nodes get %s. Set XDG_CACHE_HOME to a directory of this user"
                                    .formatted(
                                            problem,
                                            fits
                                                    ? "the peer's inetrc, whose name servers may"
                                                            + " be out of date"
                                                    : "no host names from the mesh"));
            return fits ? Optional.of(ofPeer) : Optional.empty();
        }
    }

    private Map<String, String> environment() {
        return peer.terminal().environment();
    }
}

package io.epmesh.chaos.programs;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An `sshd` on one host, and `ssh -L` from another to the first one's EPMD port. Both end with
/// their hosts. The keys are made for this run, and the server runs as a user that only its host
/// has, so it needs nothing of the machine's configuration. The programs run from a copy, because
/// that user may be unable to enter the source tree, for example below `/root`.
public final class SshForward {
    public static final String VIA = "127.0.0.1:14369";

    private static final Path OPENSSH = Peer.ROOT.resolve("target/otp/openssh");
    private static final String USER_ID = "64999";
    private static final String PORT = "2222";

    private final Host client;
    private final Host server;
    private final Path files;

    private SshForward(Host client, Host server, Path files) {
        this.client = client;
        this.server = server;
        this.files = files;
    }

    /// Skips the calling test, with the reason, if OpenSSH is missing.
    public static void assumePossible() {
        assumeTrue(
                Files.isExecutable(OPENSSH.resolve("bin/sshd")),
                "needs OpenSSH in target/otp/openssh, which bin/verify --all fetches");
    }

    /// Starts the server.
    ///
    /// @param files an empty directory that other users can reach
    public static SshForward serve(Hosts hosts, Host client, Host server, Path files)
            throws IOException {
        Commands.run("cp", "-R", OPENSSH + "/.", files + "/openssh").orFail();
        String keygen = OPENSSH + "/bin/ssh-keygen";
        for (String key : List.of("host", "user")) {
            Commands.run(keygen, "-q", "-ted25519", "-N", "", "-f", files + "/" + key).orFail();
        }
        Files.writeString(
                files.resolve("known"),
                "[%s]:%s %s"
                        .formatted(
                                server.address(),
                                PORT,
                                Files.readString(files.resolve("host.pub"))));
        Files.writeString(
                files.resolve("sshd.conf"),
                """
                ListenAddress %1$s:%2$s
                HostKey %3$s/host
                AuthorizedKeysFile %3$s/user.pub
                SshdSessionPath %3$s/openssh/libexec/sshd-session
                SshdAuthPath %3$s/openssh/libexec/sshd-auth
                PidFile none
                StrictModes no
                PasswordAuthentication no
                PermitOpen localhost:4369
                """
                        .formatted(server.address(), PORT, files));
        hosts.write(
                server,
                "passwd",
                Files.readString(Path.of("/etc/passwd"))
                        + "laptop:NP:%s:%s::/:/bin/false\n".formatted(USER_ID, USER_ID));
        Commands.run("chown", "-R", USER_ID, files.toString()).orFail();
        SshForward forward = new SshForward(client, server, files);
        Process _ =
                forward.start(
                        server,
                        "sshd",
                        "setpriv --reuid %s --regid %s --clear-groups".formatted(USER_ID, USER_ID),
                        "-D -e -f sshd.conf");
        forward.awaitListener(server, PORT, "sshd");
        return forward;
    }

    /// Forwards [#VIA] of the client until the returned process is killed.
    public Process open() throws IOException {
        Process ssh =
                start(
                        client,
                        "ssh",
                        "env",
                        "-F none -i user -o IdentitiesOnly=yes -o IdentityAgent=none"
                                + " -o UserKnownHostsFile=known -o BatchMode=yes"
                                + " -N -L %s:localhost:4369 -p %s laptop@%s"
                                        .formatted(VIA, PORT, server.address()));
        awaitListener(client, VIA.substring(VIA.indexOf(':') + 1), "ssh");
        return ssh;
    }

    private Process start(Host host, String program, String before, String arguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(before.split(" ", -1)));
        command.add(files.resolve("openssh/bin").resolve(program).toString());
        command.addAll(List.of(arguments.split(" ", -1)));
        return host.process(command.toArray(String[]::new))
                .directory(files.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(program).toFile())
                .start();
    }

    private void awaitListener(Host host, String port, String program) {
        eventually()
                .untilAsserted(() ->
                        assertThat(host.run("ss", "-Hltn", "sport = :" + port).out())
                                .as(
                                        "%s; its log: %s; sshd's: %s",
                                        program,
                                        Files.readString(log(program)),
                                        Files.readString(log("sshd")))
                                .isNotBlank());
    }

    private Path log(String program) {
        return files.resolve(program + ".log");
    }
}

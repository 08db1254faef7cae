package io.epmesh.addon.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.config.DirectoryTrust;
import io.epmesh.api.disk.TlsDrafts;
import io.epmesh.base.files.AtomicFile;
import io.epmesh.base.system.ShellLine;
import io.epmesh.gossip.transport.Pem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The directory `tls` in a peer's data directory, which the nodes of the host read.
///
/// The private key and its certificate share a file, so one rename replaces both. The authorities
/// have their own, because Erlang would trust the node's certificate as an issuer if it were among
/// them. Only the owner and the group can read any of the files.
public final class TlsFiles {
    static final String OPTIONS_NAME = "ssl_dist.conf";
    static final String ARGUMENTS_NAME = "vm.args";
    static final String IPV6_ARGUMENTS_NAME = "vm-ipv6.args";

    private static final Set<PosixFilePermission> DIRECTORY_MODE =
            PosixFilePermissions.fromString("rwxr-x---");
    private static final Set<PosixFilePermission> FILE_MODE =
            PosixFilePermissions.fromString("rw-r-----");

    /// The content of the `-ssl_dist_optfile`, which Erlang evaluates once, when distribution
    /// starts. Every node that uses the certificate loads this file, so it also holds the
    /// workarounds for Mix and RabbitMQ.
    private static final String OPTIONS =
            """
            % Written by epmesh, for -ssl_dist_optfile. It finds the other files next to itself,
            % so the directory can be mounted or copied anywhere.
            (fun({ok, [[File]]}) ->
                 % Mix removes ssl from the code path unless the project lists it.
                 [code:ensure_modules_loaded(
                      [list_to_atom(filename:rootname(Beam))
                       || App <- [asn1, crypto, public_key, ssl],
                          {ok, Files} <- [erl_prim_loader:list_dir(
                                              filename:join(code:lib_dir(App), "ebin"))],
                          Beam <- Files, filename:extension(Beam) =:= ".beam"])
                  || lists:member("mix", [filename:basename(Argument)
                                          || Argument <- init:get_plain_arguments()])],
                 % RabbitMQ starts helper nodes, which must inherit TLS or open no port. From 3.13
                 % on (the first with Khepri), one gets our flags as arguments, and does not start
                 % if it inherits them too.
                 [os:putenv("ERL_AFLAGS", "-dist_listen false")
                  || code:is_loaded(rabbit_prelaunch) =/= false,
                     is_list(code:lib_dir(khepri)) orelse
                         string:find(os:getenv("ERL_AFLAGS", ""), filename:dirname(File))
                             =:= nomatch],
                 Directory = filename:dirname(File),
                 Both = [{certfile, filename:join(Directory, "node.pem")},
                         {keyfile, filename:join(Directory, "node.pem")},
                         {cacertfile, filename:join(Directory, "authorities.pem")},
                         {verify, verify_peer},
                         {depth, 0},
                         {versions, ['tlsv1.3']}],
                 [{server, [{fail_if_no_peer_cert, true} | Both]}, {client, Both}]
             end)(init:get_argument(ssl_dist_optfile)).
            """;

    private final Path dataDir;
    private final Path directory;

    /// @param dataDir the peer's data directory
    public TlsFiles(Path dataDir) {
        this.dataDir = dataDir.toAbsolutePath();
        directory = this.dataDir.resolve("tls");
    }

    /// {@return the file with the private key and the certificate}
    public Path node() {
        return directory.resolve("node.pem");
    }

    Path directory() {
        return directory;
    }

    Path authorities() {
        return directory.resolve("authorities.pem");
    }

    Path options() {
        return directory.resolve(OPTIONS_NAME);
    }

    /// Reads what a node of this user would read.
    ///
    /// @throws IOException says in a sentence or two what is wrong, and what to do
    public NodeCertificate read() throws IOException {
        try {
            Files.newInputStream(options()).close();
            Pem own = Pem.read(node());
            List<X509Certificate> trusted = Pem.read(authorities()).certificates();
            if (own.keys().size() != 1 || own.certificates().size() != 1 || trusted.isEmpty()) {
                throw new IOException(
                        "the files in %s are incomplete. Restart the peer, which writes them again"
                                .formatted(directory));
            }
            return new NodeCertificate(
                    own.keys().getFirst(), own.certificates().getFirst(), trusted);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    ("there is no certificate for nodes in %s. Set node-tls = true and restart the"
                                    + " peer; while it is down, name its configuration with"
                                    + " --config")
                            .formatted(directory),
                    e);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "this user cannot read the nodes' key in %s. %s"
                            .formatted(directory, accessAdvice()),
                    e);
        }
    }

    /// Checks that no other user controls the directory, because Erlang runs the options file as
    /// code. Needed when the path was reported by the process on the EPMD port, which any user
    /// could have started.
    ///
    /// @return the same files, by a path without links that another user could change
    /// @throws IOException if [DirectoryTrust] rejects the directory
    TlsFiles trusted() throws IOException {
        Optional<String> untrustedReason = DirectoryTrust.untrustedReason(directory);
        if (untrustedReason.isPresent()) {
            throw new IOException(
                    ("%s, so another user could run code in your nodes. If that is the peer's"
                                    + " user, set EPMESH_DATA_DIR=%s")
                            .formatted(untrustedReason.get(), ShellLine.quote(dataDir)));
        }
        return new TlsFiles(dataDir.toRealPath());
    }

    private String accessAdvice() {
        try {
            return "Add the user to the group %s, and log in again"
                    .formatted(
                            Files.readAttributes(directory, PosixFileAttributes.class)
                                    .group()
                                    .getName());
        } catch (IOException e) {
            return "Let it enter the data directory: chmod o+x " + ShellLine.quote(dataDir);
        }
    }

    /// Replaces the files that differ. The authorities come first, so a node never has a
    /// certificate that its own host does not trust yet. The arguments files come last, so no node
    /// starts before the rest is there.
    ///
    /// An existing directory keeps its group and mode. With the set-group-ID bit, it decides which
    /// group can read the key.
    void write(NodeCertificate wanted) throws IOException, GeneralSecurityException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
            Files.setPosixFilePermissions(directory, DIRECTORY_MODE); // whatever the umask
        }
        replace(authorities(), new Pem(List.of(), wanted.authorities()).text());
        replace(node(), new Pem(List.of(wanted.key()), List.of(wanted.certificate())).text());
        replace(options(), OPTIONS);
        replace(directory.resolve(ARGUMENTS_NAME), arguments("inet_tls"));
        replace(directory.resolve(IPV6_ARGUMENTS_NAME), arguments("inet6_tls"));
    }

    private String arguments(String protocol) {
        return ErlFlags.argumentsFile(protocol, options(), dataDir.resolve("inetrc"));
    }

    /// Removes the arguments files, so that no node starts with a certificate that nobody renews.
    void removeArguments() throws IOException {
        if (Files.isDirectory(directory)) {
            Files.deleteIfExists(directory.resolve(ARGUMENTS_NAME));
            Files.deleteIfExists(directory.resolve(IPV6_ARGUMENTS_NAME));
        }
    }

    private void replace(Path file, String text) throws IOException {
        byte[] wanted = text.getBytes(UTF_8);
        if (Files.isReadable(file)
                && Files.getPosixFilePermissions(file).equals(FILE_MODE)
                && Files.size(file) == wanted.length
                && Arrays.equals(Files.readAllBytes(file), wanted)) {
            return;
        }
        Path draft = TlsDrafts.directory(directory).resolve(file.getFileName());
        AtomicFile.write(draft, text, FILE_MODE);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE); // no effect if they are the same
    }
}

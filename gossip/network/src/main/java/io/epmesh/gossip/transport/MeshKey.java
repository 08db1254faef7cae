package io.epmesh.gossip.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.base.certificates.Issuer;
import io.epmesh.base.certificates.IssuerLoader;
import io.epmesh.base.files.FileErrors;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The identity that a mesh's peers share. Every holder of the private key is a peer. Immutable.
///
/// A key file is PEM: private keys (PKCS #8, EC) and certificates. The first key and the first
/// certificate belong together, and are shown to others. Every certificate in the file is trusted
/// as long as it is there, whatever its name, dates and issuer. To rotate identities, put two into
/// the file: first the old one in front, on all hosts, then the new one in front, then the new one
/// alone.
public final class MeshKey {

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /// Size of a [#tag].
    public static final int TAG_LENGTH = 32;

    private static final String MAC = "HmacSHA256";
    private static final String PROTOCOL = "TLSv1.3";

    /// A prefix of all HMAC input, for domain separation from other uses of the key.
    private static final byte[] TAG_PURPOSE = "epmesh beacon\n".getBytes(UTF_8);

    /// The cipher suites in order of preference. The native TLS library ignores this order. Without
    /// that library, the JDK's TLS is compiled by C1, which does not use the CPU's AES
    /// instructions, so ChaCha20 is several times as fast.
    private static final List<String> SUITES =
            List.of(
                    "TLS_CHACHA20_POLY1305_SHA256",
                    "TLS_AES_128_GCM_SHA256",
                    "TLS_AES_256_GCM_SHA384");

    private final List<PrivateKey> keys;
    private final X509Certificate certificate;
    private final List<X509Certificate> trusted;

    private MeshKey(List<PrivateKey> keys, List<X509Certificate> certificates) {
        this.keys = List.copyOf(keys);
        this.certificate = certificates.getFirst();
        this.trusted = List.copyOf(certificates);
    }

    /// Reads a key file.
    ///
    /// @param file PEM, not readable by everyone
    /// @return the identity
    /// @throws IOException says in one sentence what is wrong with the file
    public static MeshKey read(Path file) throws IOException {
        checkPermissions(file);
        return of(pem(file), file.toString());
    }

    /// @param origin names the source in errors
    static MeshKey of(Pem pem, String origin) throws IOException {
        if (pem.keys().isEmpty() || pem.certificates().isEmpty()) {
            throw new IOException("%s: %s (expected: at least one of each)".formatted(origin, pem));
        }
        return new MeshKey(pem.keys(), pem.certificates());
    }

    private static Pem pem(Path file) throws IOException {
        try {
            return Pem.read(file);
        } catch (AccessDeniedException e) {
            throw new IOException(
                    ("%s: this user cannot read it. Make the peer's user its owner with" + " chown")
                            .formatted(file),
                    e);
        }
    }

    /// Creates a new identity. It never expires: a shared identity ends when it is replaced.
    ///
    /// @param file must not exist yet; readable only by its owner from the first moment
    /// @throws IOException says in one sentence why that failed
    public static void create(Path file) throws IOException {
        try (IssuerLoader library = new IssuerLoader()) {
            KeyPair pair = Issuer.newKeyPair();
            X509Certificate certificate = library.issuer().selfSigned("epmesh", pair);
            String pem = new Pem(List.of(pair.getPrivate()), List.of(certificate)).text();
            Files.createFile(file, OWNER_ONLY);
            try {
                Files.writeString(file, pem);
            } catch (IOException e) {
                Files.delete(file); // or the next attempt would refuse to replace it
                throw e;
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot generate a key: " + e.getMessage(), e);
        }
    }

    private static void checkPermissions(Path file) throws IOException {
        if (FileErrors.isInaccessible(file)) {
            throw new IOException(
                    ("%s: this user cannot read it, since its directory is closed. Let the peer's"
                                    + " user enter that directory, or move the key")
                            .formatted(file));
        }
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw new IOException(
                    ("%s: no such file. Create the key once with 'epmesh keys new FILE', and copy"
                                    + " it to all hosts")
                            .formatted(file));
        }
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) != null
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
            throw new IOException(
                    "%s: other users can read it. Run chmod o-r on it".formatted(file));
        }
    }

    /// {@return the context to accept connections: TLS 1.3, both sides authenticate}
    ///
    /// @throws IOException says in one sentence why this key cannot be used
    public SslContext forServer() throws IOException {
        return build(
                SslContextBuilder.forServer(keys.getFirst(), certificate)
                        .clientAuth(ClientAuth.REQUIRE),
                provider());
    }

    /// {@return the context to open connections}
    ///
    /// @throws IOException says in one sentence why this key cannot be used
    public SslContext forClient() throws IOException {
        return forClient(provider());
    }

    private SslContext forClient(SslProvider provider) throws IOException {
        return build(
                SslContextBuilder.forClient().keyManager(keys.getFirst(), certificate), provider);
    }

    /// {@return a factory for blocking connections, like [#forClient]}
    ///
    /// @throws IOException says in one sentence why this key cannot be used
    public SSLSocketFactory forSockets() throws IOException {
        return ((JdkSslContext) forClient(SslProvider.JDK)).context().getSocketFactory();
    }

    /// Applies the rules of the Netty contexts to a client or server socket from [#forSockets]: TLS
    /// 1.3, the same cipher suites, and mutual authentication.
    public static void restrict(SSLSocket socket) {
        socket.setEnabledProtocols(new String[] {PROTOCOL});
        socket.setEnabledCipherSuites(SUITES.toArray(String[]::new));
        socket.setNeedClientAuth(true);
    }

    private static SslProvider provider() {
        return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /// {@return whether this key and `other` present the same certificate in TLS}
    boolean hasIdentityOf(MeshKey other) {
        return certificate.equals(other.certificate);
    }

    /// {@return whether a certificate is one of the mesh's}
    boolean trusts(X509Certificate shown) {
        return trusted.contains(shown);
    }

    /// Names the certificates for people: first the one that is presented, then the other trusted
    /// ones in sorted order. A name is the start of a certificate's SHA-256 digest, and no secret.
    public List<String> fingerprints() {
        return Stream.concat(
                        Stream.of(fingerprint(certificate)),
                        trusted.stream().map(MeshKey::fingerprint).sorted())
                .distinct()
                .toList();
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.of().formatHex(digest, 0, 4);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot digest a certificate that was decoded", e);
        }
    }

    /// {@return a proof that a holder of this key made `data`}
    public byte[] tag(byte[] data) {
        return tag(keys.getFirst(), data);
    }

    /// {@return whether one of this file's keys made `tag` for `data`}
    public boolean made(byte[] tag, byte[] data) {
        return keys.stream().anyMatch(each -> MessageDigest.isEqual(tag, tag(each, data)));
    }

    private static byte[] tag(PrivateKey key, byte[] data) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(key.getEncoded(), MAC));
            mac.update(TAG_PURPOSE);
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + MAC, e);
        }
    }

    /// Derives secrets for another purpose, with HKDF-SHA256 (RFC 5869). They reveal nothing about
    /// the key, or about the secrets of other labels.
    ///
    /// @return one for each identity whose private key and certificate are both in the file, first
    ///   that of the identity shown to others
    public List<byte[]> derive(String label, int length) throws GeneralSecurityException {
        List<byte[]> secrets = new ArrayList<>();
        List<BigInteger> seen = new ArrayList<>();
        for (PrivateKey key : keys) {
            // Uses the private scalar rather than the encoded key, because tools encode the same
            // key in different ways.
            BigInteger scalar = ((ECPrivateKey) key).getS();
            if (!seen.contains(scalar)
                    && (seen.isEmpty() || trusted.stream().anyMatch(it -> Pem.isPair(key, it)))) {
                seen.add(scalar);
                secrets.add(
                        KDF.getInstance("HKDF-SHA256")
                                .deriveData(
                                        HKDFParameterSpec.ofExtract()
                                                .addIKM(scalar.toByteArray())
                                                .thenExpand(label.getBytes(UTF_8), length)));
            }
        }
        return secrets;
    }

    private SslContext build(SslContextBuilder builder, SslProvider provider) throws IOException {
        return builder.sslProvider(provider)
                // Netty passes the key through an in-memory key store. The default type, PKCS #12,
                // would run 10,000 iterations of key derivation for each context.
                .keyStoreType("JKS")
                .protocols(PROTOCOL)
                .ciphers(SUITES)
                .trustManager(new Pinned())
                .endpointIdentificationAlgorithm("")
                // Sessions are never resumed; by default 20,480 are kept, of 3 KiB each.
                .sessionCacheSize(1)
                .build();
    }

    /// The other side has shown a certificate of another mesh.
    static final class ForeignKeyException extends CertificateException {
        private static final long serialVersionUID = 1L;

        private ForeignKeyException() {
            super("not this mesh's key");
        }
    }

    /// Trusts exactly the certificates of the file.
    private final class Pinned extends X509ExtendedTrustManager {
        /// `X509_V_ERR_SUBJECT_ISSUER_MISMATCH`. For this the native library sends the same alert
        /// as Java's own TLS: certificate_unknown.
        private static final int ALERTED_AS_UNKNOWN = 29;

        private void check(X509Certificate[] chain) throws CertificateException {
            if (chain.length == 0 || !trusts(chain[0])) {
                throw new OpenSslCertificateException(
                        new ForeignKeyException(), ALERTED_AS_UNKNOWN);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MeshKey that && trusted.equals(that.trusted);
    }

    @Override
    public int hashCode() {
        return trusted.hashCode();
    }
}

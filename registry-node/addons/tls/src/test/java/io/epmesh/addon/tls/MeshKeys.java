package io.epmesh.addon.tls;

import io.epmesh.base.certificates.BouncyCastleIssuer;
import io.epmesh.base.certificates.Issuer;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes mesh keys and node certificates without starting a process.
public final class MeshKeys {
    private MeshKeys() {}

    /// Writes a certificate of a new mesh to a data directory, as a peer would.
    public static void certify(Path dataDir, String... hosts)
            throws IOException, GeneralSecurityException {
        new TlsFiles(dataDir)
                .write(
                        Renewal.of(
                                Optional.empty(),
                                key(dataDir, identity()),
                                CertifiedHosts.of(Stream.of(hosts))));
    }

    static Pem identity() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return identity((ECPrivateKey) generator.generateKeyPair().getPrivate());
    }

    static Pem identity(ECPrivateKey key) throws IOException, GeneralSecurityException {
        Issuer issuer = new BouncyCastleIssuer();
        X509Certificate own = issuer.authority("test", key);
        return new Pem(
                List.of(key),
                List.of(issuer.leaf("peer", own.getPublicKey(), List.of("peer"), own, key)));
    }

    /// Reads a key file with these identities, in this order.
    static MeshKey key(Path directory, Pem... identities)
            throws IOException, GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (Pem identity : identities) {
            text.append(identity.text());
        }
        return MeshKey.read(Files.writeString(Files.createTempFile(directory, "", ".pem"), text));
    }
}

package io.epmesh.addon.tls;

import io.epmesh.base.certificates.Issuer;
import io.epmesh.base.certificates.IssuerLoader;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Computes a host's node certificate and trusted authorities, and reuses the existing ones where
/// they are still valid. If nothing must be issued, as after most restarts, the certificate library
/// is not loaded.
final class Renewal {
    private static final String AUTHORITY_NAME = "epmesh nodes";
    private static final String NODE_NAME = "epmesh node";

    private Renewal() {}

    /// @param old what the files hold now
    static NodeCertificate of(Optional<NodeCertificate> old, MeshKey mesh, CertifiedHosts hosts)
            throws IOException, GeneralSecurityException {
        try (IssuerLoader library = new IssuerLoader()) {
            List<ECPrivateKey> keys = AuthorityKeys.of(mesh);
            List<X509Certificate> authorities = new ArrayList<>();
            for (ECPrivateKey key : keys) {
                Optional<X509Certificate> known =
                        old.stream()
                                .flatMap(it -> it.authorities().stream())
                                .filter(it -> Pem.isPair(key, it))
                                .findFirst();
                authorities.add(
                        known.isPresent()
                                ? known.get()
                                : library.issuer().authority(AUTHORITY_NAME, key));
            }
            X509Certificate issuer = authorities.getFirst();
            // Sorted, so that the authorities file stays the same when key rotation reorders the
            // mesh's key file.
            authorities.sort(Comparator.comparing(it -> it.getSubjectX500Principal().getName()));

            // The node key is reused only under the same authority, so that rotating the mesh key
            // also replaces a stolen node key.
            Optional<NodeCertificate> kept =
                    old.filter(
                            it -> it.isIssuedBy(issuer) && Pem.isPair(it.key(), it.certificate()));
            Set<String> certified =
                    kept.map(it -> NodeCertificate.hosts(it.certificate())).orElse(Set.of());
            if (kept.isPresent() && hosts.areServedBy(certified)) {
                return new NodeCertificate(kept.get().key(), kept.get().certificate(), authorities);
            }
            KeyPair pair =
                    kept.isPresent()
                            ? new KeyPair(kept.get().certificate().getPublicKey(), kept.get().key())
                            : Issuer.newKeyPair();
            return new NodeCertificate(
                    pair.getPrivate(),
                    library.issuer()
                            .leaf(
                                    NODE_NAME,
                                    pair.getPublic(),
                                    hosts.all(),
                                    issuer,
                                    keys.getFirst()),
                    authorities);
        }
    }
}

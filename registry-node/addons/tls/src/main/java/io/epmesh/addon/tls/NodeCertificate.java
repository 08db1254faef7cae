package io.epmesh.addon.tls;

import io.netty.handler.ssl.SslContext;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/// What the nodes of one host need for TLS. Immutable.
///
/// @param key the private key of `certificate`
/// @param authorities whose certificates are trusted
public record NodeCertificate(
        PrivateKey key, X509Certificate certificate, List<X509Certificate> authorities) {
    /// The tag of `dNSName` in a `GeneralName`.
    private static final int DNS_NAME = 2;

    public NodeCertificate {
        authorities = List.copyOf(authorities);
    }

    /// {@return whether a node with this host part may show `certificate`}
    public static boolean covers(X509Certificate certificate, String host) {
        return hosts(certificate).contains(host.toLowerCase(Locale.ROOT));
    }

    /// The host names and address literals in a certificate, in lower case.
    static Set<String> hosts(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? Set.of()
                    : names.stream()
                            .filter(name -> name.getFirst().equals(DNS_NAME))
                            .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                            .collect(Collectors.toUnmodifiableSet());
        } catch (CertificateParsingException e) {
            return Set.of(); // a malformed certificate covers no host
        }
    }

    boolean isIssuedBy(X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// {@return the TLS context for connecting to nodes} It accepts any certificate from the
    /// trusted authorities without checking the host name, because the node's name is not known
    /// before the handshake.
    public SslContext forClient() throws SSLException {
        return NodeClient.builder().keyManager(key, certificate).trustManager(authorities).build();
    }

    /// Leaves out the private key.
    @Override
    public String toString() {
        return "certificate for " + hosts(certificate);
    }
}

package io.epmesh.node.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.Collection;

/// Creates certificates that are valid at any date. Public only because [IssuerLoader] loads its
/// implementation with another class loader.
public interface Issuer {
    /// {@return the self-signed certificate of an authority that cannot create further ones}
    X509Certificate authority(ECPrivateKey key) throws GeneralSecurityException, IOException;

    /// {@return a certificate for TLS servers and clients that cannot issue others}
    ///
    /// @param hosts names and address literals, in ASCII
    X509Certificate node(
            PublicKey key,
            Collection<String> hosts,
            X509Certificate authority,
            PrivateKey authorityKey)
            throws GeneralSecurityException, IOException;
}

package io.epmesh.base.certificates;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Collection;

/// Creates certificates for keys on the curve P-256. They are valid at any date. [IssuerLoader]
/// loads the implementation.
public interface Issuer {
    String CURVE = "secp256r1";

    static KeyPair newKeyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(CURVE));
        return generator.generateKeyPair();
    }

    /// {@return a self-signed certificate without any restrictions, for those who pin it}
    X509Certificate selfSigned(String commonName, KeyPair keys)
            throws GeneralSecurityException, IOException;

    /// {@return the self-signed certificate of an authority that cannot create further ones}
    ///
    /// @param commonName the key's id is appended, because a client may find an issuer by its name
    X509Certificate authority(String commonName, ECPrivateKey key)
            throws GeneralSecurityException, IOException;

    /// {@return a certificate for TLS servers and clients that cannot issue others}
    ///
    /// @param hosts names and address literals, in ASCII
    X509Certificate leaf(
            String commonName,
            PublicKey key,
            Collection<String> hosts,
            X509Certificate authority,
            PrivateKey authorityKey)
            throws GeneralSecurityException, IOException;
}

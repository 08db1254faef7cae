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

    /// {@return a self-signed certificate without usage restrictions, for clients that pin it}
    X509Certificate selfSigned(String commonName, KeyPair keys)
            throws GeneralSecurityException, IOException;

    /// {@return the self-signed certificate of a root CA that cannot issue intermediate CAs}
    ///
    /// @param commonName the CA's name. The key id is appended to make the name unique, because a
    ///   client may look up an issuer by name alone
    X509Certificate authority(String commonName, ECPrivateKey key)
            throws GeneralSecurityException, IOException;

    /// {@return an end-entity certificate for TLS servers and clients, signed by `authority`}
    ///
    /// @param hosts the subject alternative names: host names and IP address literals, in ASCII
    X509Certificate leaf(
            String commonName,
            PublicKey key,
            Collection<String> hosts,
            X509Certificate authority,
            PrivateKey authorityKey)
            throws GeneralSecurityException, IOException;
}

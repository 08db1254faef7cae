package io.epmesh.base.certificates;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.IPAddress;

/// Encodes certificates with Bouncy Castle, and signs them with the JDK. Only [IssuerLoader] may
/// refer to this class, and only by name.
public final class BouncyCastleIssuer implements Issuer {
    /// Earlier than any clock, even one that was reset to 1970 in a time zone east of UTC.
    private static final String NOT_BEFORE = "600101000000Z";

    /// "No well-defined expiration date" (RFC 5280, section 4.1.2.5).
    private static final String NOT_AFTER = "99991231235959Z";

    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    /// Called by reflection.
    public BouncyCastleIssuer() {}

    @Override
    public X509Certificate selfSigned(String commonName, KeyPair keys)
            throws GeneralSecurityException, IOException {
        X500Name name = new X500Name("CN=" + commonName);
        SubjectPublicKeyInfo key = SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
        return sign(name, key, new ExtensionsGenerator(), name, keys.getPrivate());
    }

    @Override
    public X509Certificate authority(String commonName, ECPrivateKey key)
            throws GeneralSecurityException, IOException {
        byte[] point =
                new FixedPointCombMultiplier()
                        .multiply(
                                CustomNamedCurves.getByOID(X9ObjectIdentifiers.prime256v1).getG(),
                                key.getS())
                        .getEncoded(false);
        SubjectPublicKeyInfo subject =
                new SubjectPublicKeyInfo(
                        new AlgorithmIdentifier(
                                X9ObjectIdentifiers.id_ecPublicKey, X9ObjectIdentifiers.prime256v1),
                        point);
        X500Name name =
                new X500Name("CN=" + commonName + " " + HexFormat.of().formatHex(id(subject)));
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        return sign(name, subject, extensions, name, key);
    }

    @Override
    public X509Certificate leaf(
            String commonName,
            PublicKey key,
            Collection<String> hosts,
            X509Certificate authority,
            PrivateKey authorityKey)
            throws GeneralSecurityException, IOException {
        Certificate issuer = Certificate.getInstance(authority.getEncoded());
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        extensions.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(
                        new KeyPurposeId[] {
                            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                        }));
        extensions.addExtension(Extension.subjectAlternativeName, false, names(hosts));
        extensions.addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new AuthorityKeyIdentifier(id(issuer.getSubjectPublicKeyInfo())));
        return sign(
                new X500Name("CN=" + commonName),
                SubjectPublicKeyInfo.getInstance(key.getEncoded()),
                extensions,
                issuer.getSubject(),
                authorityKey);
    }

    /// Builds the subject alternative names. Each IP address is also listed as a DNS name, because
    /// some clients (OTP 25) compare only DNS names.
    private static GeneralNames names(Collection<String> hosts) {
        List<GeneralName> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(new GeneralName(GeneralName.dNSName, host));
        }
        hosts.stream()
                .filter(IPAddress::isValid)
                .map(address -> new GeneralName(GeneralName.iPAddress, address))
                .distinct()
                .forEach(names::add);
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    private static X509Certificate sign(
            X500Name name,
            SubjectPublicKeyInfo key,
            ExtensionsGenerator extensions,
            X500Name issuer,
            PrivateKey issuerKey)
            throws GeneralSecurityException, IOException {
        extensions.addExtension(
                Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(id(key)));
        AlgorithmIdentifier algorithm =
                new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(
                new ASN1Integer(
                        new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE)));
        fields.setSignature(algorithm);
        fields.setIssuer(issuer);
        fields.setStartDate(new Time(new DERUTCTime(NOT_BEFORE)));
        fields.setEndDate(new Time(new DERGeneralizedTime(NOT_AFTER)));
        fields.setSubject(name);
        fields.setSubjectPublicKeyInfo(key);
        fields.setExtensions(extensions.generate());
        TBSCertificate unsigned = fields.generateTBSCertificate();

        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKey);
        signature.update(unsigned.getEncoded(ASN1Encoding.DER));
        byte[] signed =
                new Certificate(unsigned, algorithm, new DERBitString(signature.sign()))
                        .getEncoded(ASN1Encoding.DER);
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(signed));
    }

    /// The key identifier of RFC 7093, section 2, method 1.
    private static byte[] id(SubjectPublicKeyInfo key) throws GeneralSecurityException {
        byte[] hash =
                MessageDigest.getInstance("SHA-256").digest(key.getPublicKeyData().getBytes());
        return Arrays.copyOf(hash, KEY_ID_BYTES);
    }
}

package io.epmesh.gossip.transport;

import io.epmesh.base.files.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The content of a PEM file: private keys (PKCS #8, EC) and certificates, each in the order of the
/// file. Immutable.
public record Pem(List<PrivateKey> keys, List<X509Certificate> certificates) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");

    private static final int MAX_FILE_BYTES = 64 * 1_024;

    public Pem {
        keys = List.copyOf(keys);
        certificates = List.copyOf(certificates);
    }

    /// Reads a file.
    ///
    /// @throws IOException from the file system, or says in one sentence what is wrong with the
    ///   content
    public static Pem read(Path file) throws IOException {
        try {
            return parse(TextFile.read(file, MAX_FILE_BYTES), file.toString());
        } catch (TextFile.NotTextException e) {
            throw new IOException("%s: %s".formatted(file, e.getMessage()), e);
        }
    }

    /// @param origin names the text in errors
    static Pem parse(String text, String origin) throws IOException {
        List<PrivateKey> keys = new ArrayList<>();
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            Matcher blocks = BLOCK.matcher(text);
            while (blocks.find()) {
                byte[] der = Base64.getMimeDecoder().decode(blocks.group(2));
                switch (blocks.group(1)) {
                    case "PRIVATE KEY" ->
                            keys.add(
                                    KeyFactory.getInstance("EC")
                                            .generatePrivate(new PKCS8EncodedKeySpec(der)));
                    case "CERTIFICATE" ->
                            certificates.add(
                                    (X509Certificate)
                                            CertificateFactory.getInstance("X.509")
                                                    .generateCertificate(
                                                            new ByteArrayInputStream(der)));
                    default ->
                            throw new IOException(
                                    "%s: contains a '%s' (expected: PRIVATE KEY and CERTIFICATE)"
                                            .formatted(origin, blocks.group(1)));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("%s: %s".formatted(origin, e.getMessage()), e);
        }
        return new Pem(keys, certificates);
    }

    /// {@return whether `key` is the private key of `certificate`}
    public static boolean isPair(PrivateKey key, X509Certificate certificate) {
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException otherKindOfKey) {
            return false;
        }
    }

    /// {@return the text of the file: the keys, then the certificates}
    public String text() throws CertificateEncodingException {
        StringBuilder text = new StringBuilder();
        for (PrivateKey key : keys) {
            text.append(block("PRIVATE KEY", key.getEncoded()));
        }
        for (X509Certificate certificate : certificates) {
            text.append(block("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    private static String block(String type, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(type, body, type);
    }

    /// Leaves out the keys.
    @Override
    public String toString() {
        return "%d keys and %d certificates".formatted(keys.size(), certificates.size());
    }
}

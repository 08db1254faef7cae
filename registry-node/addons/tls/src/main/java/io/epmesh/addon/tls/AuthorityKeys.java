package io.epmesh.addon.tls;

import io.epmesh.base.certificates.Issuer;
import io.epmesh.gossip.transport.MeshKey;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.util.ArrayList;
import java.util.List;

/// Derives the private keys of the authorities that issue node certificates. Every peer derives the
/// same key from the same mesh key, and keeps it in memory only.
///
/// Peers of all versions must agree on this: changing the label or the method splits clusters.
final class AuthorityKeys {

    private static final String LABEL = "epmesh node authority 1";

    /// 128 bits more than the curve's order, so the reduction has no bias (FIPS 186-5, A.2.1).
    private static final int SECRET_BYTES = 48;

    private AuthorityKeys() {}

    /// Derives one authority key for each key in the mesh's key file. The first authority issues
    /// certificates, and all are trusted.
    static List<ECPrivateKey> of(MeshKey mesh) throws GeneralSecurityException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(Issuer.CURVE));
        ECParameterSpec curve = parameters.getParameterSpec(ECParameterSpec.class);
        BigInteger range = curve.getOrder().subtract(BigInteger.ONE);
        List<ECPrivateKey> keys = new ArrayList<>();
        for (byte[] secret : mesh.derive(LABEL, SECRET_BYTES)) {
            BigInteger scalar = new BigInteger(1, secret).mod(range).add(BigInteger.ONE);
            keys.add(
                    (ECPrivateKey)
                            KeyFactory.getInstance("EC")
                                    .generatePrivate(new ECPrivateKeySpec(scalar, curve)));
        }
        return keys;
    }
}

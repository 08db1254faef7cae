package io.epmesh.addon.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.certificates.BouncyCastleIssuer;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.Pem;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPrivateKeySpec;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateKeeperTest {
    @TempDir private Path directory;

    private Pem first;
    private Pem second;

    @BeforeEach
    void keys() throws Exception {
        first = MeshKeys.identity();
        second = MeshKeys.identity();
    }

    @Test
    void check_twoHostsOfOneMesh_trustEachOtherAndNoOtherMesh() throws Exception {
        NodeCertificate one = issue("h1", key(first), "h1");
        NodeCertificate two = issue("h2", key(first), "h2");
        NodeCertificate foreign = issue("h3", key(second), "h3");
        assertThat(one.key()).isNotEqualTo(two.key());
        assertThat(connects(one.forClient(), server(two))).isTrue();
        assertThat(connects(one.forClient(), server(foreign))).isFalse();
        assertThat(connects(trustingAll(foreign), server(one))).isFalse();
    }

    /// Gossip and tunnels both use the contexts of [MeshKey]. In each handshake the other side
    /// accepts any certificate, so a failure comes from the side under test.
    @Test
    void certificates_ofNodesAndPeers_areNotInterchangeable() throws Exception {
        MeshKey mesh = key(first);
        NodeCertificate node = issue("h1", mesh, "h1");
        NodeCertificate peer =
                new NodeCertificate(
                        first.keys().getFirst(), first.certificates().getFirst(), List.of());
        assertThat(connects(trustingAll(peer), mesh.forServer())).isTrue();
        assertThat(connects(mesh.forClient(), acceptingAll(peer))).isTrue();
        assertThat(connects(trustingAll(node), server(node))).isTrue();

        assertThat(connects(trustingAll(node), mesh.forServer())).isFalse();
        assertThat(connects(mesh.forClient(), acceptingAll(node))).isFalse();
        assertThat(connects(trustingAll(peer), server(node))).isFalse();
        assertThat(connects(node.forClient(), acceptingAll(peer))).isFalse();
    }

    @Test
    void certificate_ofANode_cannotIssueOthers() throws Exception {
        NodeCertificate node = issue("h1", key(first), "h1");
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        X509Certificate forged =
                new BouncyCastleIssuer()
                        .leaf(
                                "forged",
                                pair.getPublic(),
                                List.of("h2"),
                                node.certificate(),
                                node.key());
        SslContext client =
                SslContextBuilder.forClient()
                        .keyManager(pair.getPrivate(), forged, node.certificate())
                        .trustManager(node.authorities())
                        .endpointIdentificationAlgorithm("")
                        .build();
        assertThat(connects(client, server(node))).isFalse();
        assertThat(node.certificate().getBasicConstraints()).isEqualTo(-1);
        assertThat(node.authorities().getFirst().getBasicConstraints()).isZero();
    }

    /// The expected value comes from another implementation of RFC 5869.
    @Test
    void authorityKey_ofAKnownMeshKey_neverChanges() throws Exception {
        ECPrivateKey any = (ECPrivateKey) first.keys().getFirst();
        ECPrivateKey known =
                (ECPrivateKey)
                        KeyFactory.getInstance("EC")
                                .generatePrivate(
                                        new ECPrivateKeySpec(
                                                BigInteger.valueOf(0x1234_5678), any.getParams()));
        assertThat(AuthorityKeys.of(key(MeshKeys.identity(known))))
                .extracting(it -> it.getS().toString(16))
                .containsExactly(
                        "d56d041888df485daf8e1f0b51837eaf0764ba945f880e12a5f4304d87808782");
    }

    @Test
    void files_areClosedToOthers_andHoldOnlyTheNodesKey() throws Exception {
        NodeCertificate node = issue("h1", key(first), "h1");
        Path tls = directory.resolve("h1/tls");
        assertThat(mode(tls)).isEqualTo("rwxr-x---");
        try (Stream<Path> files = Files.list(tls)) {
            assertThat(files.toList())
                    .hasSize(5)
                    .allSatisfy(it -> assertThat(mode(it)).isEqualTo("rw-r-----"));
        }
        assertThat(Pem.read(tls.resolve("authorities.pem")).keys()).isEmpty();
        assertThat(Pem.isPair(node.key(), node.authorities().getFirst())).isFalse();
        assertThat(Pem.isPair(first.keys().getFirst(), node.authorities().getFirst())).isFalse();

        Files.setPosixFilePermissions(
                tls.resolve("node.pem"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(issue("h1", key(first), "h1")).isEqualTo(node);
        assertThat(mode(tls.resolve("node.pem"))).isEqualTo("rw-r-----");
    }

    @Test
    void certificates_areValidWhateverTheClockSays() throws Exception {
        NodeCertificate node = issue("h1", key(first), "h1");
        for (X509Certificate each : List.of(node.certificate(), node.authorities().getFirst())) {
            assertThat(each.getNotBefore().toInstant())
                    .isBefore(Instant.EPOCH.minusSeconds(86_400));
            assertThat(each.getNotAfter().toInstant())
                    .isAfter(Instant.parse("9999-01-01T00:00:00Z"));
        }
    }

    @Test
    void check_otherNames_keepsTheKey_andIgnoresAnAddressThatIsDown() throws Exception {
        MeshKey mesh = key(first);
        NodeCertificate before = issue("h1", mesh, "H_1", "old", "10.0.0.1", "*.x", "hä");
        assertThat(NodeCertificate.hosts(before.certificate()))
                .containsExactlyInAnyOrder(
                        "h_1", "old", "10.0.0.1", "localhost", "127.0.0.1", "::1");
        assertThat(issue("h1", mesh, "h_1", "old")).isEqualTo(before);

        NodeCertificate renamed = issue("h1", mesh, "h_1", "10.0.0.1");
        assertThat(NodeCertificate.covers(renamed.certificate(), "old")).isFalse();
        NodeCertificate moved = issue("h1", mesh, "h_1", "fd00:0:0:0:0:0:0:1");
        assertThat(NodeCertificate.hosts(moved.certificate()))
                .contains("fd00::1")
                .doesNotContain("10.0.0.1");
        assertThat(moved.key()).isEqualTo(before.key());
    }

    @Test
    void check_stepsOfAKeyChange_eachWorksWithTheOneBefore() throws Exception {
        NodeCertificate start = issue("h1", key(first), "h1");
        NodeCertificate one = issue("h1", key(first, second), "h1");
        NodeCertificate two = issue("h1", key(second, first), "h1");
        NodeCertificate three = issue("h1", key(second), "h1");
        assertThat(one.certificate()).isEqualTo(start.certificate());
        assertThat(two.authorities()).isEqualTo(one.authorities());
        assertThat(two.key()).isNotEqualTo(one.key());
        assertThat(three.certificate()).isEqualTo(two.certificate());
        assertThat(connects(start.forClient(), server(one))).isTrue();
        assertThat(connects(one.forClient(), server(two))).isTrue();
        assertThat(connects(two.forClient(), server(three))).isTrue();
        assertThat(connects(one.forClient(), server(three))).isFalse();
    }

    @Test
    void check_keyWhoseCertificateWasRemoved_isNoAuthority() throws Exception {
        assertThat(issue("h1", key(first, new Pem(second.keys(), List.of())), "h1").authorities())
                .hasSize(1);
    }

    @Test
    void check_damagedOrDeletedFiles_writesThemAgain() throws Exception {
        MeshKey mesh = key(first);
        TlsFiles files = new TlsFiles(directory.resolve("h1"));
        NodeCertificate before = issue("h1", mesh, "h1");
        Files.writeString(
                files.node(), new Pem(second.keys(), List.of(before.certificate())).text());
        try (CertificateKeeper keeper = keeper("h1", mesh, "h1")) {
            keeper.check();
            assertThat(connects(files.read().forClient(), server(before))).isTrue();
            Files.delete(files.options());
            assertThatThrownBy(files::read).hasMessageContaining("no certificate for nodes in");
            keeper.check();
            assertThat(files.options()).exists();
        }
    }

    @Test
    void check_filesCannotBeWritten_stillAsksNodes_andWritesThemLater() throws Exception {
        try (CertificateKeeper keeper = keeper("h1", key(first), "h1")) {
            Path obstacle = Files.createFile(directory.resolve("h1/tls"));
            keeper.check();
            assertThat(keeper.client()).isPresent();
            Files.delete(obstacle);
            keeper.check();
            assertThat(new TlsFiles(directory.resolve("h1")).read().authorities()).hasSize(1);
        }
    }

    @Test
    void use_anotherKey_replacesFilesAndClientAtTheNextCheck() throws Exception {
        NodeCertificate other = issue("h2", key(second), "h2");
        try (CertificateKeeper keeper = keeper("h1", key(first), "h1")) {
            keeper.check();
            assertThat(connects(keeper.client().orElseThrow(), server(other))).isFalse();
            keeper.use(key(second));
            keeper.check();
            assertThat(connects(keeper.client().orElseThrow(), server(other))).isTrue();
            NodeCertificate stored = new TlsFiles(directory.resolve("h1")).read();
            assertThat(connects(stored.forClient(), server(other))).isTrue();
        }
    }

    private MeshKey key(Pem... identities) throws Exception {
        return MeshKeys.key(directory, identities);
    }

    /// What the files of a host hold after a start of its peer.
    private NodeCertificate issue(String host, MeshKey key, String... names) throws IOException {
        try (CertificateKeeper keeper = keeper(host, key, names)) {
            keeper.check();
        }
        return new TlsFiles(directory.resolve(host)).read();
    }

    private CertificateKeeper keeper(String host, MeshKey key, String... names) throws IOException {
        return new CertificateKeeper(
                new TlsFiles(Files.createDirectories(directory.resolve(host))),
                key,
                () -> CertifiedHosts.of(Stream.of(names)),
                bug -> {
                    throw new AssertionError(bug);
                });
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static SslContext server(NodeCertificate own) throws SSLException {
        return SslContextBuilder.forServer(own.key(), own.certificate())
                .trustManager(own.authorities())
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }

    private static SslContext acceptingAll(NodeCertificate own) throws SSLException {
        return SslContextBuilder.forServer(own.key(), own.certificate()).build();
    }

    private static SslContext trustingAll(NodeCertificate own) throws SSLException {
        return SslContextBuilder.forClient()
                .keyManager(own.key(), own.certificate())
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm("")
                .build();
    }

    /// Whether both sides complete a handshake in memory.
    private static boolean connects(SslContext client, SslContext server) {
        SslHandler opening = client.newHandler(ByteBufAllocator.DEFAULT);
        SslHandler accepting = server.newHandler(ByteBufAllocator.DEFAULT);
        EmbeddedChannel near = new EmbeddedChannel(opening);
        EmbeddedChannel far = new EmbeddedChannel(accepting);
        try {
            while (!near.outboundMessages().isEmpty() || !far.outboundMessages().isEmpty()) {
                deliver(near, far);
                deliver(far, near);
            }
            return opening.handshakeFuture().isSuccess() && accepting.handshakeFuture().isSuccess();
        } catch (DecoderException refused) {
            return false;
        } finally {
            near.finishAndReleaseAll();
            far.finishAndReleaseAll();
        }
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<Object>readOutbound());
        }
    }
}

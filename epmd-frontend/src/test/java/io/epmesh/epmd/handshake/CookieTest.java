package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.epmesh.epmd.handshake.HandshakeResult.Identified;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CookieTest {
    private static final byte[] OK = hex("0003" + "736f6b");

    /// The challenge of `a@h`.
    private static final byte[] CHALLENGE =
            hex("0016" + "4e" + "0000000d07df7fbd" + "1a2b3c4d" + "00000004" + "0003" + "614068");

    @TempDir private Path directory;

    /// The digest is that of `erlang:md5(["s3cret", "4294967294"])`.
    @ParameterizedTest
    @ValueSource(strings = {"s3cret", "s3cret\n", "s3cret\r\n \n"})
    void read_oneLine_givesErlangsDigest(String content) throws Exception {
        assertThat(read(content).digest(-2)).isEqualTo(hex("d6e23b6046d231b18d4e663b49785dce"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\ns3cret", "s3cret\nmore", "s3cret\t", "s3creté"})
    void read_noCookie_namesTheFileButNotItsContent(String content) {
        assertThatIOException()
                .isThrownBy(() -> read(content))
                .withMessageContaining("cookie has no cookie")
                .withMessageNotContaining("s3cret");
    }

    @Test
    void read_cookieInPlaceOfTheFile_isNotRepeated() {
        assertThatIOException()
                .isThrownBy(() -> Cookie.read(directory.resolve("s3cret")))
                .withMessageContaining("no such file")
                .withMessageNotContaining("s3cret");
    }

    @Test
    void checkCookie_anotherNodeAnswers_getsNoDigest() throws Exception {
        try (FakeNode node = new FakeNode(OK, CHALLENGE)) {
            assertThat(check(node, "b@h")).isEqualTo(CookieResult.UNKNOWN);
            assertThat(node.hungUp()).isTrue();
        }
    }

    @Test
    void checkCookie_ackWithAWrongDigest_isRejected() throws Exception {
        byte[] ack = ("\0\021a" + "x".repeat(16)).getBytes(US_ASCII);
        try (FakeNode node = new FakeNode(OK, CHALLENGE, ack)) {
            assertThat(check(node, "a@h")).isEqualTo(CookieResult.REJECTED);
        }
    }

    private CookieResult check(FakeNode node, String name) throws Exception {
        // The fake first expects the attempt with TLS that precedes a check.
        try (Socket first = new Socket()) {
            first.connect(node.address());
            first.getOutputStream().write(new byte[ClientHello.BYTES]);
        }
        try (DistributionHandshake handshake = new DistributionHandshake(HANG, Optional::empty)) {
            Identified expected = new Identified(name, OptionalLong.empty(), Optional.empty());
            return handshake
                    .checkCookie(node.address(), expected, read("s3cret"))
                    .toCompletableFuture()
                    .get();
        }
    }

    private Cookie read(String content) throws Exception {
        return Cookie.read(Files.writeString(directory.resolve("cookie"), content));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}

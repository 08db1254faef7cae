package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.names.FullName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the diagnosis of failed connections with fakes. `PangTest` in the chaos tests covers the
/// same causes with real nodes.
final class PortCheckTest {
    private static final InetSocketAddress PORT = FakeInspector.at("192.0.2.2", 9100);
    private static final HandshakeResult NODE =
            new HandshakeResult.Identified("b@h2", OptionalLong.of(1), Optional.empty());

    private final FakeInspector inspector = new FakeInspector();
    @TempDir private Path directory;

    @Test
    void cookie_sameOrAnother_isTheLastResult() throws IOException {
        inspector.handshakes.put(PORT, NODE);
        inspector.cookieResult = CookieResult.ACCEPTED;
        assertThat(results())
                .containsExactly(
                        new CheckResult("port", true, "b@h2 answers there", ""),
                        new CheckResult("cookie", true, "b@h2 has the same cookie", ""));
        inspector.cookieResult = CookieResult.REJECTED;
        assertThat(wrong()).containsExactly("b@h2 has another cookie");
    }

    @Test
    void cookie_cannotBeChecked_isNotOk() throws IOException {
        inspector.cookieResult = CookieResult.ACCEPTED;
        inspector.handshakes.put(PORT, new HandshakeResult.NotAllowed(false));
        assertThat(wrong()).containsExactly("not checked, since the node has an allow list");
        inspector.handshakes.put(PORT, new HandshakeResult.Encrypted());
        assertThat(wrong()).singleElement().asString().contains("no certificate");
    }

    @Test
    void cookie_nodeGivesOnlyItsName_saysThatTheHandshakeDidNotFinish() throws IOException {
        inspector.handshakes.put(PORT, NODE);
        assertThat(wrong())
                .containsExactly("not checked, since the node did not finish the handshake");
    }

    @Test
    void refused_nodeAnswersInTheOtherFamily_saysSo() throws IOException {
        InetSocketAddress six = FakeInspector.at("2001:db8::2", 9100);
        inspector.hosts.put("h2", six.getAddress());
        assertThat(results().getFirst().advice()).isEqualTo("open it");
        inspector.handshakes.put(six, NODE);
        assertThat(results().getFirst().advice()).startsWith("the node answers only over IPv6");
    }

    @Test
    void refused_nodeListensOnTheIpv6AddressOfItsName_isHealthy() throws IOException {
        InetSocketAddress six = FakeInspector.at("2001:db8::2", 9100);
        inspector.hosts.put("h2", PORT.getAddress());
        inspector.secondAddresses.put("h2", six.getAddress());
        inspector.handshakes.put(six, NODE);

        assertThat(results().getFirst().isOk()).isTrue();
        assertThat(results().getFirst().text()).contains("only over IPv6");
    }

    @Test
    void clearText_onlyAHostWithACertificateGetsANote() throws IOException {
        inspector.handshakes.put(PORT, NODE);
        assertThat(results()).extracting(CheckResult::step).doesNotContain("tls");
        inspector.hasNodeCertificate = true;
        assertThat(results()).extracting(CheckResult::step).contains("tls");
    }

    private List<String> wrong() throws IOException {
        return results().stream().filter(it -> !it.isOk()).map(CheckResult::text).toList();
    }

    private List<CheckResult> results() throws IOException {
        Cookie cookie = Cookie.read(Files.writeString(directory.resolve("cookie"), "s3cret"));
        CheckResults results = new CheckResults();
        RouteProber prober = new RouteProber(FullName.parse("b@h2"), Optional.empty(), inspector);
        PortCheck check =
                new PortCheck(prober, Optional.empty(), Optional.of(cookie), inspector, results);
        results.add(check.identify("port", PORT, "open it"));
        check.checkRequirements(List.of());
        return results.all();
    }
}

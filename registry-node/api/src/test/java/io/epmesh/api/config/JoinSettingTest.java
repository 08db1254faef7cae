package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.gossip.discovery.JoinTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinSettingTest {
    @Test
    void of_joinWithSources_readsEach() throws Exception {
        String url = "jdbc:postgresql://db:6432/app?user=me@here";
        var flags =
                Map.of(
                        ConfigurationKey.JOIN,
                        "srv:_e._tcp.x,file:/mnt/p,srv:9,file:9," + url,
                        ConfigurationKey.JOIN_PASSWORD_FILE,
                        "/p",
                        ConfigurationKey.INSECURE_GOSSIP,
                        "true");
        assertThat(of(flags).gossip().join())
                .containsExactly(
                        new JoinTarget.Service("_e._tcp.x"),
                        new JoinTarget.Directory(Path.of("/mnt/p")),
                        new JoinTarget.Peer("srv", 9, OptionalInt.empty()),
                        new JoinTarget.Peer("file", 9, OptionalInt.empty()),
                        new JoinTarget.Database(url, Optional.of(Path.of("/p"))));
    }

    @Test
    void of_joinWithAnIpv6Address_needsBracketsOnlyBeforeAPort() throws Exception {
        assertThat(join("fd77::1, [fd77::2]:9")).isEqualTo(join("[fd77::1], [fd77::2]:9"));
    }

    private static List<JoinTarget> join(String text) throws ConfigurationException {
        return of(Map.of(ConfigurationKey.JOIN, text, ConfigurationKey.INSECURE_GOSSIP, "true"))
                .gossip()
                .join();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dns:fd77::1",
                "fd77::1::2",
                "h2:0",
                "h2:x",
                "multicast:0",
                "[h2]:1",
                "srv:",
                "srv:a/b",
                "file:here",
                "jdbc:mysql://db/app",
                "jdbc:postgresql://a,b/app"
            })
    void of_badJoin_saysWhatIsExpected(String join) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(ConfigurationKey.JOIN, join)))
                .withMessageStartingWith("join: %s (expected: none, or HOST[:PORT], ", join);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:postgresql://db/a?Password='s3cret", "ecto://me:s3cret@db/a"})
    void of_joinWithAPassword_isRefusedWithoutRepeatingIt(String join) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> of(Map.of(ConfigurationKey.JOIN, join)))
                .withMessageContaining("join-password-file")
                .withMessageNotContaining("s3cret");
    }

    private static Configuration of(Map<ConfigurationKey, String> flags)
            throws ConfigurationException {
        return Configuration.of(
                Sources.read(flags, Optional.empty(), Map.of()), ConfigurationTest.FACTS);
    }
}

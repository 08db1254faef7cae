package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.ResolvConf;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InetrcTest {
    private static final InetSocketAddress PEER =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 4373);

    @Test
    void after_listsThePeerBeforeTheSystem_andOnlyValidText() {
        assertThat(
                        inetrc(
                                        "nameserver 10.0.0.200 # ours",
                                        "nameserver\tfd00::1",
                                        "nameserver nonsense",
                                        "domain old",
                                        "search a.example \"}.x b.example.")
                                .after(""))
                .isEqualTo(
                        Inetrc.MARK
                                +
"""
{resolv_conf, ""}.
{nameserver, {127,0,0,1}, 4373}.
{nameserver, {10,0,0,200}, 53}.
{nameserver, {64768,0,0,0,0,0,0,1}, 53}.
{search, ["a.example", "b.example."]}.
{domain, "old"}.
{hosts_file, "/my \\x{22}data\\x{5c}/hosts"}.
{lookup, [file, native]}.
""");
    }

    @ParameterizedTest
    @CsvSource({
        "h1, 10.0.0.1 h1, , ",
        "h1, 10.0.0.1 h1, corp.test, corp.test",
        "h1, 10.0.0.1 h1.home.test h1 # mine, , home.test",
        "h1, 10.0.0.1 h1.home.test h1, corp.test, ",
        "h1, 10.0.0.1 www.home.test h1, , ",
        "h1, 10.0.0.10 h10.home.test h10, , ",
        "h1.home.test, 10.0.0.1 h1, corp.test, "
    })
    void domain_isSetOnlyWhereEveryNodeWouldFindTheSame(
            String hostName, String hostsLine, String ofResolvConf, String expected) {
        ResolverSettings system =
                new ResolverSettings(
                        new ResolvConf(List.of(), List.of(), Optional.ofNullable(ofResolvConf)),
                        hostName,
                        ResolverSettings.canonicalName(hostName, HostsLine.parse(hostsLine)));
        assertThat(system.domain()).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void after_ownSettings_keepsThemAndTheirOrder_andCanBeRepeated() {
        String own = "{lookup,[\"native\",\n \"file\"]}.\n% {lookup, [yp]}.";
        String text = inetrc().after(own);
        assertThat(text)
                .startsWith(own + "\n")
                .endsWith("{lookup, [\"native\",\n \"file\"]}.\n")
                .contains("{hosts_file, ");
        assertThat(inetrc().after(Inetrc.ownPart(text))).isEqualTo(text);
    }

    @Test
    void after_ownServers_stayFirst() {
        assertThat(inetrc("nameserver 10.0.0.1").after("{resolv_conf, \"/my\"}."))
                .contains("alt_nameserver")
                .doesNotContain("{nameserver", "{resolv_conf, \"\"}");
    }

    @Test
    void after_applicationNeedsItsHostsFile_keepsIt() {
        for (String own :
                List.of(
                        "{lookup, [file, dns]}.",
                        "{hosts_file, \"/my\"}. {lookup, [file, native]}.")) {
            assertThat(inetrc().after(own).substring(own.length()))
                    .contains("{file, hosts, \"/my ")
                    .doesNotContain("hosts_file");
        }
    }

    private static Inetrc inetrc(String... resolvConf) {
        return new Inetrc(
                Optional.of(PEER),
                Path.of("/my \"data\\/hosts"),
                new ResolverSettings(
                        ResolvConf.parse(List.of(resolvConf)), "h1", Optional.empty()));
    }
}

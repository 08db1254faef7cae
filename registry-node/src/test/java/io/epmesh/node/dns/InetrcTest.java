package io.epmesh.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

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
{search, ["a.example", "b.example.", "."]}.
{lookup, [native, dns]}.
""");
    }

    @Test
    void after_noSearchDomains_keepsTheDomainOfTheHost() {
        assertThat(inetrc().after("")).contains("{search, [\"home.example\", \".\"]}.");
    }

    @Test
    void after_ownSettings_keepsThemAndTheirOrder_andCanBeRepeated() {
        String own = "{lookup,[\"file\",\n \"native\"]}.\n% {lookup, [yp]}.";
        String text = inetrc().after(own);
        assertThat(text)
                .startsWith(own + "\n")
                .endsWith("{lookup, [\"file\",\n \"native\", dns]}.\n");
        assertThat(inetrc().after(Inetrc.ownPart(text))).isEqualTo(text);
    }

    @Test
    void after_ownServers_stayFirst() {
        assertThat(inetrc("nameserver 10.0.0.1").after("{resolv_conf, \"/my\"}."))
                .contains("alt_nameserver")
                .doesNotContain("{nameserver", "{resolv_conf, \"\"}");
    }

    private static Inetrc inetrc(String... resolvConf) {
        return new Inetrc(
                PEER,
                ResolvConf.parse(List.of(resolvConf)),
                List.of("h1", "10.0.0.1", "h1.home.example"));
    }
}

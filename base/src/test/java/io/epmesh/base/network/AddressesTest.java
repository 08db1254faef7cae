package io.epmesh.base.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.ResolvConf;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, 10.0.0.1",
        "2001:db8:0:0:0:0:0:7, 2001:db8::7",
        "::ffff:10.0.0.1, 10.0.0.1",
        "fe80::1%7, fe80::1%7"
    })
    void parse_address_isFormattedInItsShortestForm(String text, String shortest) {
        assertThat(Addresses.parse(text).map(Addresses::text)).contains(shortest);
    }

    @ParameterizedTest
    @CsvSource({
        "port 9 of fd77:0:0:0:0:0:0:1: refused, port 9 of fd77::1: refused",
        "[0:0:0:0:0:0:0:1]:9 or fe80:0:0:0:0:0:0:2%eth0., [::1]:9 or fe80::2%eth0.",
        "a@fd77:0:0:0:0:0:0:1 at 10:0:0, a@fd77:0:0:0:0:0:0:1 at 10:0:0",
        "1:0:0:0:0:0:0:0:9, 1:0:0:0:0:0:0:0:9"
    })
    void compressAll_shortensAddresses_butNoNodeName(String text, String expected) {
        assertThat(Addresses.compressAll(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "h1", "a.b.c.d", "127.1", "10", "10.0.0.256", "1:2", "::1%gone0"})
    void parse_otherText_isEmpty(String text) {
        assertThat(Addresses.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:4370", "[2001:db8::7]:65535", "127.0.0.1:0"})
    void parseAddress_andText_areInverse(String text) {
        assertThat(HostPort.parseAddress(text).map(Addresses::text)).contains(text);
    }

    @Test
    void parseRemote_scopeOfTheSender_isDropped() {
        assertThat(Addresses.parseRemote("2001:db8::7%gone0"))
                .isEqualTo(Addresses.parse("2001:db8::7"))
                .isPresent();
    }

    @Test
    void systemFiles_shortAddressForm_isAccepted() {
        assertThat(ResolvConf.parse(List.of("nameserver 127.1")).servers())
                .containsExactly(new InetSocketAddress(Addresses.LOOPBACK_V4, 53));
        assertThat(HostsLine.parse("127.1 h1"))
                .containsExactly(new HostsLine(Addresses.LOOPBACK_V4, List.of("h1")));
    }

    @Test
    void hostPort_nameOrNoPort_isNoSocketAddress() {
        assertThat(HostPort.parse("h1:1")).contains(new HostPort("h1", Optional.of(1)));
        assertThat(HostPort.parse("[::1]")).contains(new HostPort("::1", Optional.empty()));
        assertThat(HostPort.parseAddress("h1:1")).isEmpty();
        assertThat(HostPort.parseAddress("[::1]")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":1", "h1:", "h1:65536", "h1:-1", "::1", "[h1]:1", "a@h1", "h 1"})
    void hostPort_otherText_isEmpty(String text) {
        assertThat(HostPort.parse(text)).isEmpty();
    }
}

package io.epmesh.addon.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.epmesh.addon.dns.hosts.Inetrc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts real nodes with nothing but `-args_file`.
@Tag("integration")
class ArgumentsFileTest {
    private static final String NODE =
            """
            erl -name a@localhost -setcookie c -dist_listen false -start_epmd false -noinput \
            -eval 'io:format("started ~p ~p", [init:get_argument(proto_dist), \
            inet_db:res_option(domain)]), halt().' \
            """;

    private Path data;

    @BeforeAll
    static void erlang() throws IOException {
        assumeFalse(shell("command -v erl", Map.of()).isEmpty(), "erl is not installed");
        String ssl =
                shell(
                        "erl -noshell -eval 'io:format(\"~p\", [code:which(ssl)]), halt().'",
                        Map.of());
        assumeFalse(ssl.equals("non_existing"), "erlang-ssl is not installed");
    }

    @BeforeEach
    void files(@TempDir Path parent) throws Exception {
        data = Files.createDirectory(parent.resolve("it's #1 \"a\\b\" $HOME"));
        MeshKeys.certify(data, "h1");
        Files.writeString(data.resolve(Inetrc.FILE_NAME), "{domain, \"mesh\"}.\n");
    }

    @ParameterizedTest
    @CsvSource({"vm.args, inet_tls", "vm-ipv6.args, inet6_tls"})
    void node_inADirectoryWithQuotes_getsTlsAndTheInetrc(String file, String protocol)
            throws IOException {
        assertThat(start(file, "")).isEqualTo("started {ok,[[\"%s\"]]} \"mesh\"", protocol);
        assertThat(ErlFlags.protocols(Map.of("ERL_FLAGS", "-args_file '/a b/tls/" + file + "'")))
                .containsExactly(protocol);
    }

    @Test
    void node_withASecondProtocol_ends() throws IOException {
        assertThat(start("vm.args", "-proto_dist inet_tcp"))
                .contains("sets -proto_dist: remove the other one")
                .doesNotContain("started");
    }

    @Test
    void node_afterTlsWasSwitchedOff_doesNotStart() throws Exception {
        CertificateKeeper.withdraw(data);
        assertThat(start("vm.args", "") + start("vm-ipv6.args", ""))
                .contains("vm.args", "vm-ipv6.args")
                .doesNotContain("started");
    }

    private String start(String file, String flags) throws IOException {
        return shell(
                "cd \"$TLS\"; ERL_AFLAGS='-args_file %s' %s".formatted(file, NODE + flags),
                Map.of("TLS", data + "/tls"));
    }

    private static String shell(String command, Map<String, String> variables) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true);
        shell.environment().putAll(variables);
        shell.environment().put("ERL_CRASH_DUMP_BYTES", "0");
        return new String(shell.start().getInputStream().readAllBytes(), UTF_8);
    }
}

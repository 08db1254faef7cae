package io.epmesh.cli.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.addon.tls.MeshKeys;
import io.epmesh.api.config.Setting;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.gossip.transport.MeshKey;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvCommandTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @Tag("integration")
    @Test
    void env_noPeerYet_writesAFileForTheUser_andQuotesItsPath(@TempDir Path directory)
            throws Exception {
        Path home = directory.resolve("it's $HOME");
        assertThat(env(home, Map.of("EPMESH_DNS", "127.0.0.1:5353"))).isZero();
        Process shell =
                new ProcessBuilder("sh", "-c", text() + "cat \"$ERL_INETRC\"; echo $ERL_EPMD_PORT")
                        .start();
        assertThat(shell.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("{127,0,0,1}, 5353")
                .endsWith("\n1\n");
    }

    @Tag("integration")
    @Test
    void env_peerNamesADirectoryOfOthers_warnsUnlessTheUserNamesItToo(@TempDir Path home)
            throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "chown needs root");
        Path data = Files.createDirectories(home.resolve("parent/data"));
        assertThat(askPeer(home, data, "")).doesNotContain("another user");

        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(askPeer(home, data.resolve("later"), "")).contains("every user can write");

        Files.setAttribute(data.getParent(), "unix:uid", 54_321);
        assertThat(askPeer(home, data, ""))
                .contains("parent belongs to the user 54321", "EPMESH_DATA_DIR=" + data);
        assertThat(askPeer(home, data, data.toString())).doesNotContain("another user");
    }

    @Tag("integration")
    @Test
    void env_dataDirectoryAtAnotherPath_usesTheNamedOne_orWarns(@TempDir Path home)
            throws Exception {
        Path ofPeer = home.resolve("elsewhere");
        Path mounted = Files.createDirectory(home.resolve("mounted"));
        Files.writeString(mounted.resolve("hosts"), "");
        assertThat(askPeer(home, ofPeer, "")).contains("are not in " + ofPeer, "EPMESH_DATA_DIR");

        assertThat(askPeer(home, ofPeer, "" + mounted)).doesNotContain("are not in");
        assertThat(Path.of(exported().getOrDefault("ERL_INETRC", "")))
                .content()
                .contains("{hosts_file, \"%s/hosts\"}".formatted(mounted));
    }

    /// A node's children inherit its variables, so a release may source the script twice.
    @Test
    @Tag("integration")
    void clientScript_sourcedTwice_setsWhatTheCommandPrints(@TempDir Path home) throws Exception {
        Files.createFile(
                Files.createDirectories(home.resolve("epmesh/ebin")).resolve("epmesh.app"));
        Files.writeString(home.resolve("env.sh"), ClientVariables.script());
        Path inetrc = Files.createFile(home.resolve("inetrc"));
        System.setProperty(ClientVariables.PROPERTY, "" + home);
        try {
            assertThat(env(home, Map.of("ERL_AFLAGS", "+S 1", "EPMESH_DNS", "off"), "--client"))
                    .isZero();
        } finally {
            System.clearProperty(ClientVariables.PROPERTY);
        }

        var shell =
                new ProcessBuilder(
                        "sh", "-euc", "epmesh_erlang=$0; . $0/env.sh; . $0/env.sh; env", "" + home);
        shell.environment().putAll(Map.of("ERL_AFLAGS", "+S 1", "EPMESH_DATA_DIR", "" + home));
        List<String> variables = shell.start().inputReader().readAllLines();

        assertThat(variables).contains("ERL_INETRC=" + inetrc);
        Map<String, String> ofCommand = exported();
        for (String name : List.of("ERL_AFLAGS", "RELEASE_MODE", "CODE_LOADING_MODE")) {
            assertThat(variables).contains(name + "=" + ofCommand.get(name));
        }
    }

    @Test
    void client_keepsTheUsersFlags_andAddsItsOwnOnce(@TempDir Path home) throws Exception {
        Path erlang = home.resolve("my lib");
        System.setProperty(ClientVariables.PROPERTY, "" + erlang);
        try {
            assertThat(env(home, Map.of(), "--client")).isEqualTo(ExitCode.NO);
            assertThat(text()).contains("no Erlang client in " + erlang).doesNotContain("export");

            Files.createFile(
                    Files.createDirectories(erlang.resolve("epmesh/ebin")).resolve("epmesh.app"));
            Map<String, String> own =
                    Map.of("ERL_AFLAGS", "-epmd_module epmesh_epmd +S 1", "EPMESH_DNS", "off");
            assertThat(env(home, own, "--client")).isZero();
            Map<String, String> first = exported();
            assertThat(first)
                    .containsEntry("RELEASE_MODE", "interactive")
                    .containsEntry("CODE_LOADING_MODE", "interactive")
                    .containsEntry(
                            "ERL_AFLAGS",
                            ("-pa %s/my\\ lib/epmesh/ebin -epmd_module epmesh_epmd -s code"
                                            + " ensure_modules_loaded epmesh_epmd"
                                            + " epmesh_preload +S 1")
                                    .formatted(home));
            assertThat(env(home, first, "--client")).isZero();
            assertThat(exported()).containsAllEntriesOf(first);
            String other = "-pa /opt/epmesh/ebin -epmd_module epmesh_epmd +S 1";
            assertThat(env(home, Map.of("ERL_AFLAGS", other), "--client")).isZero();
            assertThat(exported()).containsEntry("ERL_AFLAGS", first.get("ERL_AFLAGS"));

            assertThat(env(home, Map.of("ERL_FLAGS", "-epmd_module other"), "--client"))
                    .isEqualTo(ExitCode.NO);
            assertThat(text()).contains("ERL_FLAGS has -epmd_module other");
        } finally {
            System.clearProperty(ClientVariables.PROPERTY);
        }
    }

    @Test
    void ipv6_addsItsProtocolOnce_andReplacesNoOther(@TempDir Path home) throws Exception {
        assertThat(env(home, Map.of("ERL_AFLAGS", "+S 1", "EPMESH_DNS", "off"), "--ipv6")).isZero();
        assertThat(exported()).containsEntry("ERL_AFLAGS", "-proto_dist inet6_tcp +S 1");

        Map<String, String> set = Map.of("ERL_FLAGS", "-proto_dist inet6_tcp", "EPMESH_DNS", "off");
        assertThat(env(home, set, "--ipv6")).isZero();
        assertThat(text()).doesNotContain("proto_dist");

        printed.reset();
        Map<String, String> tls = Map.of("ERL_AFLAGS", "-proto_dist inet_tls");
        assertThat(env(home, tls, "--ipv6")).isEqualTo(ExitCode.NO);
        assertThat(text()).contains("Add --tls").doesNotContain("export");
    }

    /// What a successful `env` prints next to a peer with this data directory.
    ///
    /// @param named the value of `EPMESH_DATA_DIR`; empty for none
    private String askPeer(Path home, Path data, String named) {
        List<Setting> settings =
                List.of(
                        new Setting("data-dir", data.toString(), "flag"),
                        new Setting("dns", "127.0.0.1:5353", "flag"));
        try (SessionServer peer = new SessionServer(new FakeRelayMesh(), settings)) {
            Map<String, String> variables =
                    new HashMap<>(Map.of("HOME", "" + home, "EPMESH_EPMD_PORT", "" + peer.port()));
            if (!named.isEmpty()) {
                variables.put("EPMESH_DATA_DIR", named);
            }
            printed.reset();
            PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
            assertThat(
                            Epmesh.run(
                                    new Terminal(out, out, variables, Timings.LONG_TIMEOUTS),
                                    _ -> 1,
                                    "env"))
                    .isZero();
            assertThat(text()).contains("export ERL_INETRC=");
            return text();
        }
    }

    @Test
    void extend_keepsBytesAndPermissions(@TempDir Path home) throws Exception {
        Path own = Files.write(home.resolve("own"), new byte[] {'%', (byte) 0xe9});
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(env(home, Map.of(), "--extend", own.toString())).isZero();
        assertThat(own).content(StandardCharsets.ISO_8859_1).startsWith("%é\n").contains("4373");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void otherFileThanAnInetrc_isNeitherChangedNorCopiedNorShown(@TempDir Path home)
            throws Exception {
        Path file = home.resolve("file");
        MeshKey.create(file);
        for (String content :
                List.of(
                        Files.readString(file),
                        "Zq81Zq81Zq81Zq81=\n",
                        "%Zq81Zq81Zq81Zq81\n",
                        "join = Zq81\n",
                        "[{kernel, []}].\n",
                        "{deps, []}.\n",
                        "{\"host\": 1}",
                        "{lookup, [file]}",
                        "\0\1")) {
            Files.writeString(file, content);
            assertThat(env(home, Map.of(), "--extend", "" + file)).as(content).isEqualTo(2);
            assertThat(env(home, Map.of("ERL_INETRC", "" + file))).isEqualTo(2);
            assertThat(text()).contains("is not an inetrc").doesNotContain("Zq81", "export");
            assertThat(file).hasContent(content);
            assertThat(home.resolve(".cache")).doesNotExist();
            assertThat(home.resolve(".local")).doesNotExist();
        }
        assertThat(env(home, Map.of(), "--extend", "" + home)).isEqualTo(2);
        assertThat(text()).contains("not a regular file");
    }

    @Test
    void extend_eachFormOfAnInetrc_isAcceptedTwice(@TempDir Path home) throws Exception {
        for (String content :
                List.of(
                        "",
                        "%%%%%%%%%%%%%%%%%%%%\n",
                        "clear_ns.",
                        "{lookup,[file,native]}.",
                        "{lookup,[file,native]}.\r\n",
                        "{lookup,[native]}.%ours\n",
                        "{host,{10,0,0,1},[\"db\"]}.\n",
                        "clear_search.%ours\n",
                        "%{lookup,[file,native]}.",
                        "{'inet6', true} .% it's on\r\n",
                        """
                        {lookup,["file","native"]}.
                        {host,{127,0,0,1},
                         ["a. %\\"b"]}.
                        {newer, 1}.
                        """)) {
            Path file = Files.writeString(home.resolve("file"), content);
            assertThat(env(home, Map.of(), "--extend", "" + file)).as(content).isZero();
            assertThat(env(home, Map.of(), "--extend", "" + file)).isZero();
            assertThat(file).content().startsWith(content).containsOnlyOnce("4373");
        }
    }

    @Test
    void env_ownFileIsMissing_exportsNothing(@TempDir Path home) {
        assertThat(env(home, Map.of("ERL_INETRC", home + "/missing"))).isEqualTo(2);
        assertThat(text())
                .contains("ERL_INETRC: cannot read", ": No such file or directory")
                .doesNotContain("export");
    }

    @Test
    void forward_namesTheOtherHostsFile_untilACallWithoutIt(@TempDir Path home) throws Exception {
        assertThat(env(home, Map.of(), "--forward")).isZero();
        Map<String, String> forwarding = exported();
        Path first = Path.of(forwarding.getOrDefault("ERL_INETRC", ""));

        assertThat(env(home, forwarding)).isZero();

        assertThat(first).content().contains("/hosts.forward\"}");
        assertThat(Path.of(exported().getOrDefault("ERL_INETRC", "")))
                .content()
                .contains("/hosts\"}")
                .doesNotContain("hosts.forward");
    }

    @Test
    void env_copyIsDeletedOrDamaged_restoresIt(@TempDir Path home) throws Exception {
        assertThat(env(home, Map.of())).isZero();
        Map<String, String> first = exported();
        Path copy = Path.of(first.getOrDefault("ERL_INETRC", ""));
        String content = Files.readString(copy);
        assertThat(home.resolve(".cache")).doesNotExist();

        Files.delete(copy);
        assertThat(env(home, first)).isZero();
        assertThat(copy).hasContent(content);

        Files.writeString(copy, "{broken");
        assertThat(env(home, first)).isZero();
        assertThat(copy).hasContent(content);
        assertThat(text().lines()).allMatch(line -> line.startsWith("export "));
    }

    @ParameterizedTest
    @CsvSource({
        ".cache/epmesh/inetrc-plain-00000000-0000-0000-0000-000000000000, false",
        "inetrc, false",
        "inetrc.forward, false",
        "earlier-peer/inetrc, true"
    })
    void env_fileOfAnEarlierCallIsGone_replacesOrUnsetsIt(
            String file, boolean warns, @TempDir Path home) throws Exception {
        String gone = home.resolve(file).toString();
        assertThat(env(home, Map.of("ERL_INETRC", gone))).isZero();
        assertThat(text().contains(gone + " is gone")).isEqualTo(warns);
        assertThat(Path.of(exported().getOrDefault("ERL_INETRC", ""))).isRegularFile();

        MeshKeys.certify(home, "h1");
        assertThat(env(home, Map.of("ERL_INETRC", gone, "EPMESH_DNS", "off"), "--tls")).isZero();
        assertThat(text()).endsWith("unset ERL_INETRC\n");
    }

    @Test
    void env_copyWithOwnSettings_keepsThem_orSaysThatTheyAreGone(@TempDir Path home)
            throws Exception {
        Path own = Files.writeString(home.resolve("own"), "{inet6, true}.\n");
        assertThat(env(home, Map.of("ERL_INETRC", "" + own))).isZero();
        Map<String, String> first = exported();
        Path copy = Path.of(first.getOrDefault("ERL_INETRC", ""));
        assertThat(env(home, first)).isZero();
        assertThat(exported()).isEqualTo(first);
        assertThat(copy).content().startsWith("{inet6, true}.");

        Files.delete(copy);
        assertThat(env(home, first)).isZero();
        assertThat(text()).contains("set ERL_INETRC to your own inetrc");
    }

    @Test
    void env_cacheOutsideTheHome_usesIt(@TempDir Path home, @TempDir Path shared) {
        assertThat(env(home, Map.of("XDG_CACHE_HOME", "" + shared))).isZero();
        assertThat(exported().get("ERL_INETRC")).startsWith(shared + "/epmesh/");
    }

    @Test
    void env_noStateDirectory_usesTheCache(@TempDir Path home) {
        assertThat(env(home, Map.of("XDG_STATE_HOME", "/dev/null"))).isZero();
        assertThat(exported().get("ERL_INETRC")).startsWith(home + "/.cache/epmesh/");
    }

    @Test
    void env_dnsIsOff_saysWhatToSet(@TempDir Path home) {
        assertThat(env(home, Map.of("EPMESH_DNS", "off"))).isEqualTo(1);
        assertThat(text()).contains("Set dns to a free").doesNotContain("export");
    }

    @Test
    void tls_userHasFlags_keepsThem_andASecondCallChangesNothing(@TempDir Path parent)
            throws Exception {
        Path home = Files.createDirectory(parent.resolve("my data"));
        MeshKeys.certify(home, "h1");
        Map<String, String> own =
                Map.of(
                        "ERL_AFLAGS", "-kernel shell_history enabled",
                        "ERL_FLAGS", "+S 2 -proto_dist inet6_tcp -hidden");
        assertThat(env(home, own, "--tls")).isZero();
        Map<String, String> once = exported();
        assertThat(once.get("ERL_AFLAGS"))
                .endsWith(
                        " -proto_dist inet6_tls -ssl_dist_optfile %s/my\\ data/tls/ssl_dist.conf"
                                        .formatted(parent)
                                + " -kernel shell_history enabled");
        assertThat(once).containsEntry("ERL_FLAGS", "+S 2 -hidden").containsKey("ERL_INETRC");

        assertThat(env(home, once, "--tls")).isZero();
        assertThat(exported().get("ERL_AFLAGS")).isEqualTo(once.get("ERL_AFLAGS"));
    }

    @Test
    void tls_noCertificate_stopsTheNextNode_untilACallSucceeds(@TempDir Path home)
            throws Exception {
        assertThat(env(home, Map.of(), "--tls")).isEqualTo(ExitCode.NO);
        assertThat(text()).contains("no certificate for nodes in " + home).endsWith("\nfalse\n");
        Map<String, String> refusing = exported();
        assertThat(refusing.get("ERL_AFLAGS")).contains("inet_tls -ssl_dist_optfile /dev/null/");

        MeshKeys.certify(home, "h1");
        assertThat(env(home, refusing, "--tls")).isZero();
        assertThat(exported().get("ERL_AFLAGS"))
                .containsOnlyOnce("-ssl_dist_optfile")
                .doesNotContain("/dev/null");
    }

    @ParameterizedTest
    @CsvSource({
        "EPMESH_NODE_TLS, false, Set node-tls = true",
        "EPMESH_NODE_TLS, true, expected: a key-file",
        "ERL_ZFLAGS, -ssl_dist_optfile /etc/own.conf, ERL_ZFLAGS has another -ssl_dist_optfile",
        "ERL_AFLAGS, -proto_dist local, ERL_AFLAGS has -proto_dist local"
    })
    void tls_contradictingSetting_failsAndSaysWhy(
            String variable, String value, String reason, @TempDir Path home) throws Exception {
        MeshKeys.certify(home, "h1");
        assertThat(env(home, Map.of(variable, value), "--tls")).isNotZero();
        assertThat(text()).contains(reason, "/dev/null/").endsWith("\nfalse\n");
    }

    @Test
    void tls_dnsIsOff_stillGivesTheFlags(@TempDir Path home) throws Exception {
        MeshKeys.certify(home, "h1");
        assertThat(env(home, Map.of("EPMESH_DNS", "off"), "--tls")).isZero();
        assertThat(exported()).containsKey("ERL_AFLAGS").doesNotContainKey("ERL_INETRC");
    }

    @Test
    void tls_cacheCannotBeWritten_warns_andUsesThePeersInetrcIfThereIsOne(@TempDir Path home)
            throws Exception {
        MeshKeys.certify(home, "h1");
        Map<String, String> noCache =
                Map.of("XDG_CACHE_HOME", "/dev/null", "XDG_STATE_HOME", "/dev/null");
        assertThat(env(home, noCache, "--tls")).isZero();
        assertThat(text()).contains("no host names from the mesh");
        assertThat(exported()).containsKey("ERL_AFLAGS").doesNotContainKey("ERL_INETRC");

        Files.writeString(home.resolve("hosts"), "");
        Path stale = Files.writeString(home.resolve("inetrc"), "{search, [\"old.test\"]}.\n");
        assertThat(env(home, noCache, "--tls")).isZero();
        assertThat(text()).contains("may be out of date");
        assertThat(exported()).containsEntry("ERL_INETRC", stale.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "-args_file /my\\ data/tls/vm.args, inet_tls",
        "-args_file \"/my data/tls/vm-ipv6.args\", inet6_tls",
        "-args_file /no/tls/vm.args, inet_tls"
    })
    void tls_afterOurArgumentsFile_replacesIt(String flags, String protocol, @TempDir Path home)
            throws Exception {
        MeshKeys.certify(home, "h1");
        assertThat(env(home, Map.of("ERL_AFLAGS", flags + " -hidden"), "--tls")).isZero();
        assertThat(exported().get("ERL_AFLAGS"))
                .contains("-proto_dist " + protocol)
                .endsWith("ssl_dist.conf -hidden");
    }

    @Test
    void tls_flagsWithSpecialCharacters_areKept(@TempDir Path home) throws Exception {
        MeshKeys.certify(home, "h1");
        String flags = "-a 'b c' \"$d\" `e` f\\ g\\";
        assertThat(env(home, Map.of("ERL_AFLAGS", flags), "--tls")).isZero();
        assertThat(exported().get("ERL_AFLAGS")).endsWith(flags);
    }

    /// The variables printed since the last call, in the forms that sh and systemd read alike.
    private Map<String, String> exported() {
        Map<String, String> variables = new HashMap<>();
        Pattern.compile("(?m)^export (\\w+)=(?:'([^']*)'|\"((?:[^\"\\\\$`]|\\\\.)*+)\")$")
                .matcher(text())
                .results()
                .forEach(it ->
                        variables.put(
                                it.group(1),
                                it.group(2) != null
                                        ? it.group(2)
                                        : it.group(3).replaceAll("\\\\([\"\\\\$`])", "$1")));
        printed.reset();
        return variables;
    }

    private String text() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    private int env(Path home, Map<String, String> variables, String... options) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(
                Map.of("HOME", "" + home, "EPMESH_DATA_DIR", "" + home, "EPMESH_EPMD_PORT", "1"));
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return Epmesh.run(
                new Terminal(out, out, all, Timings.LONG_TIMEOUTS),
                _ -> 1,
                Stream.concat(Stream.of("env"), Stream.of(options)).toArray(String[]::new));
    }
}

package io.epmesh.chaos.scenarios.epmd;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.NodeKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A node of [DropInTest], whose output goes to a file.
record DropInNode(Kind kind, Host host, Process process, Path output) {
    private static final String READY = "=> ";

    /// The kinds of nodes that [DropInTest] covers, in the order in which they start.
    enum Kind {
        C_ONCE,
        C_LOOP,
        JINTERFACE,
        PLAIN,
        HIDDEN,
        ALLOW_LIST,
        /// A plain node that is called by `erl_call`.
        ERL_CALL,
        /// A TLS node with a certificate that no peer has issued.
        OWN_TLS,
        MESH_TLS,
        /// A TLS release in embedded mode, which loads `crypto` only after it has registered.
        EMBEDDED_RELEASE;

        String nodeName() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean isBeam() {
            return compareTo(PLAIN) >= 0;
        }
    }

    /// Makes the boot script of the release, in a directory that all hosts see.
    static void makeRelease(Path shared) {
        String program =
                """
                Apps = [kernel, stdlib, crypto, asn1, public_key, ssl],
                Versions = [{A, V} || A <- Apps, _ <- [application:load(A)],
                                      {ok, V} <- [application:get_key(A, vsn)]],
                Release = {release, {"r", "1"}, {erts, erlang:system_info(version)}, Versions},
                ok = file:write_file("release.rel", io_lib:format("~p.", [Release])),
                ok = systools:make_script("release", [local, no_warn_sasl]),
                halt().
                """;
        ProcessBuilder erl = new ProcessBuilder("erl", "-noinput", "-eval", program);
        Commands.run(erl.directory(shared.toFile())).orFail();
    }

    /// Starts a node, without waiting for it.
    static DropInNode launch(Kind kind, Host host) throws IOException {
        String name = kind.nodeName();
        List<String> command =
                switch (kind) {
                    case C_ONCE -> List.of(NodeKind.cNode(), name, "once");
                    case C_LOOP -> List.of(NodeKind.cNode(), name, "loop");
                    case JINTERFACE -> NodeKind.javaNode(name);
                    case PLAIN, ERL_CALL, OWN_TLS, MESH_TLS -> erl(kind, host, name, "ok");
                    case HIDDEN -> erl(kind, host, name, "ok", "-hidden");
                    case ALLOW_LIST ->
                            erl(kind, host, name, "net_kernel:allow([caller@" + host + "])");
                    // Make the boot wait for an absent node. This prolongs the time in which the
                    // node is registered but has not loaded `crypto`.
                    case EMBEDDED_RELEASE ->
                            erl(
                                    kind,
                                    host,
                                    name,
                                    "ok",
                                    "-mode",
                                    "embedded",
                                    "-boot",
                                    "release",
                                    "-kernel",
                                    "sync_nodes_optional",
                                    "[absent@localhost]",
                                    "sync_nodes_timeout",
                                    "200");
                };
        Path output = host.directory().resolve(name + ".out");
        ProcessBuilder node = process(host, command).redirectOutput(output.toFile());
        return new DropInNode(kind, host, node.start(), output);
    }

    private static ProcessBuilder process(Host host, List<String> command) {
        return host.process(command.toArray(String[]::new))
                .directory(host.directory().resolve("..").toFile())
                .redirectErrorStream(true);
    }

    private static List<String> erl(
            Kind kind, Host host, String name, String program, String... flags) {
        List<String> command = new ArrayList<>(List.of("erl", "+S", "1", "+sbwt", "none"));
        command.addAll(List.of("-noinput", "-start_epmd", "false", "-setcookie", "chaos"));
        command.addAll(List.of(ErlangNode.SETUP_TIME.split(" ")));
        command.addAll(List.of("-sname", name + "@" + host));
        command.addAll(List.of("-eval", program + ", io:format(\"" + READY + "~n\")."));
        command.addAll(List.of(flags));
        command.addAll(
                switch (kind) {
                    case OWN_TLS ->
                            List.of(
                                    "-proto_dist",
                                    "inet_tls",
                                    "-ssl_dist_opt",
                                    "server_certfile",
                                    "own.pem",
                                    "client_verify",
                                    "verify_none");
                    case MESH_TLS, EMBEDDED_RELEASE ->
                            List.of(
                                    "-proto_dist",
                                    "inet_tls",
                                    "-ssl_dist_optfile",
                                    "h1/data/tls/ssl_dist.conf");
                    case C_ONCE, C_LOOP, JINTERFACE, PLAIN, HIDDEN, ALLOW_LIST, ERL_CALL ->
                            List.of();
                });
        return command;
    }

    String fullName() {
        return kind.nodeName() + "@" + host;
    }

    void awaitStart() {
        eventually().untilAsserted(() -> assertThat(output).content().contains(READY));
    }

    /// Connects to this node as a user would, through the EPMD port of its host.
    Finished call() {
        return call(List.of("-sname", fullName()));
    }

    /// Connects to this node at a known port, for hosts on which nothing serves the EPMD port.
    Finished callAt(int port) {
        return call(List.of("-address", host + ":" + port), "-erl_epmd_port", "" + port);
    }

    private Finished call(List<String> erlCall, String... erl) {
        List<String> command = new ArrayList<>();
        if (kind == Kind.ERL_CALL) {
            command.addAll(List.of("erl_call", "-c", "chaos", "-a", "erlang node"));
            command.addAll(erlCall);
        } else {
            // With TLS, OTP 25 may log an error if a caller disconnects right after the handshake,
            // so BEAM nodes get a ping. C nodes would not answer a ping, so the other nodes only
            // get a connection.
            String call = kind.isBeam() ? "pong =:= net_adm:ping" : "net_kernel:connect_node";
            String connect =
                    "halt(case %s(%s) of true -> 0; _ -> 1 end)".formatted(call, fullName());
            command.addAll(erl(kind, host, "caller", connect, erl));
            command.addAll(List.of("-dist_listen", "false"));
        }
        return Commands.run(process(host, command));
    }

    /// The node's log, without blank lines and the timestamped report headers.
    List<String> logged() throws IOException {
        return Files.readAllLines(output).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("="))
                .toList();
    }
}

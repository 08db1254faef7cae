package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.awaitExit;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A kind of node that speaks Erlang's distribution protocol, and how to start one.
public enum NodeKind {
    /// The Erlang that is installed.
    INSTALLED(true) {
        @Override
        public Running start(Host host, String name, ErlangNode other) throws Exception {
            return erlang(ErlangNode.launch(host, name, PORT), other);
        }
    },
    /// OTP 23.2, the last release whose nodes do not register again after an EPMD restart.
    BULLSEYE(false),
    /// OTP 27.
    TRIXIE(true),
    /// OTP 29.
    SID(true),
    /// Written in C with `ei`.
    C(false) {
        @Override
        public Running start(Host host, String name, ErlangNode other) throws Exception {
            return running(host, cNode(), name, other.fullName());
        }
    },
    /// Written in Java with JInterface.
    JINTERFACE(false) {
        @Override
        public Running start(Host host, String name, ErlangNode other) throws Exception {
            return running(host, javaNode(name, other.fullName()).toArray(String[]::new));
        }
    };

    private static final int PORT = 9301;

    /// Where `bin/verify` keeps what it fetches.
    private static final Path OTHERS = Peer.ROOT.resolve("target/otp");

    private final boolean registersAgain;

    NodeKind(boolean registersAgain) {
        this.registersAgain = registersAgain;
    }

    /// A node of some kind.
    ///
    /// @param fullName as the node reports it
    /// @param port where the node says that it listens
    public record Running(Process process, String fullName, int port) implements AutoCloseable {
        public void kill() {
            awaitExit(process.destroyForcibly());
        }

        @Override
        public void close() {
            kill();
        }
    }

    /// Whether its nodes register again after their EPMD was gone.
    public boolean registersAgain() {
        return registersAgain;
    }

    /// Starts a node, which connects to `other`. Skips the calling test if this kind is not
    /// installed.
    public Running start(Host host, String name, ErlangNode other) throws Exception {
        // The directory into which `bin/verify --long` unpacks this OTP release.
        Path root = OTHERS.resolve(name().toLowerCase(Locale.ROOT));
        assumeTrue(Files.isDirectory(root), root.getFileName() + ": fetched by bin/verify --long");
        List<String> command = List.of("sh", root.resolve("erl").toString());
        return erlang(ErlangNode.launchWith(command, host, name, PORT), other);
    }

    /// The program of `cnode.c`. Skips the calling test if it cannot be compiled here.
    public static String cNode() {
        Path erlang = Path.of("/usr/lib/erlang/usr");
        assumeTrue(isInstalled("gcc"), "gcc is not installed");
        assumeTrue(Files.exists(erlang.resolve("include/ei.h")), "erlang-dev is not installed");
        String gcc = "gcc -o cnode -I\"$1/include\" \"$2\" -L\"$1/lib\" -lei -pthread";
        return Compiled.once("cnode", gcc, erlang.toString(), resource("cnode.c")) + "/cnode";
    }

    /// The command for `JNode.java`. Skips the calling test without JInterface.
    public static List<String> javaNode(String... arguments) {
        String inDebian = "usr/share/java/OtpErlang.jar";
        Path fetched = OTHERS.resolve("jinterface").resolve(inDebian);
        Path jar = Files.exists(fetched) ? fetched : Path.of("/", inDebian);
        assumeTrue(Files.exists(jar), "erlang-jinterface is not installed");
        String bin = System.getProperty("java.home") + "/bin";
        String javac = "\"$1/javac\" -d . -cp \"$2\" \"$3\"";
        Path classes = Compiled.once("jnode", javac, bin, jar.toString(), resource("JNode.java"));
        String path = jar + ":" + classes;
        return Stream.concat(
                        Stream.of(bin + "/java", "-XX:TieredStopAtLevel=1", "-cp", path, "JNode"),
                        Stream.of(arguments))
                .toList();
    }

    private static Running erlang(ErlangNode node, ErlangNode other) throws Exception {
        node.awaitStart();
        if (!node.reaches(other.fullName())) {
            throw new AssertionError(node.fullName() + " does not reach " + other.fullName());
        }
        return new Running(node.process(), node.fullName(), node.port());
    }

    private static Running running(Host host, String... command) throws IOException {
        Process process = host.process(command).redirectErrorStream(true).start();
        List<String> said = new ArrayList<>();
        String line = process.inputReader().readLine();
        while (line != null && !line.startsWith("=> ")) {
            said.add(line);
            line = process.inputReader().readLine();
        }
        if (line == null) {
            throw new AssertionError(String.join(" ", command) + " ended: " + said);
        }
        String[] words = line.split(" ", 3);
        return new Running(process, words[1], Integer.parseInt(words[2]));
    }

    private static String resource(String name) {
        return Path.of("src", "test", "resources", name).toAbsolutePath().toString();
    }

    private static boolean isInstalled(String program) {
        return Commands.run("sh", "-c", "command -v " + program).exit() == 0;
    }
}

package io.epmesh.daemon;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Sources;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.TokenCalls;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.local.Nodes;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A whole peer in this process, on ports that the system chose.
public final class RunningPeer implements AutoCloseable {
    private final CompletableFuture<Integer> exit;
    private final Daemon.Ports ports;

    private RunningPeer(CompletableFuture<Integer> exit, Daemon.Ports ports) {
        this.exit = exit;
        this.ports = ports;
    }

    /// Starts a peer whose deadlines do not pass, and waits until it is up.
    ///
    /// @param directory its data directory
    /// @param settings in addition to those that every test needs
    /// @return the peer
    /// @throws Exception if it does not come up
    public static RunningPeer start(Path directory, Map<ConfigurationKey, String> settings)
            throws Exception {
        return start(directory, settings, _ -> HANG);
    }

    /// Starts a peer with the given deadlines, for a test that needs a timeout.
    public static RunningPeer start(
            Path directory, Map<ConfigurationKey, String> settings, Deadlines deadlines)
            throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.RELAXED_COMMAND_CHECK, "true");
        flags.put(ConfigurationKey.RELAY_PORT, "0");
        flags.putAll(settings);
        Configuration configuration = configuration(directory, flags);
        CompletableFuture<Daemon.Ports> up = new CompletableFuture<>();
        CompletableFuture<Integer> exit = new CompletableFuture<>();
        Thread.ofPlatform()
                .name("peer")
                .start(() -> exit.complete(run(configuration, deadlines, up::complete)));
        var _ =
                exit.thenAccept(
                        code -> up.completeExceptionally(new AssertionError("exit " + code)));
        return new RunningPeer(exit, up.get(HANG.toSeconds(), TimeUnit.SECONDS));
    }

    /// A configuration with ports that the system chooses, and the given settings.
    static Configuration configuration(Path directory, Map<ConfigurationKey, String> settings)
            throws ConfigurationException {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.EPMD_PORT, "0");
        flags.put(ConfigurationKey.EPMD_ADDRESS, "127.0.0.1");
        flags.put(ConfigurationKey.GOSSIP_PORT, "0");
        flags.put(ConfigurationKey.HTTP, "127.0.0.1:0");
        flags.put(ConfigurationKey.DNS, "off"); // DNS would probe each mapped address
        flags.put(ConfigurationKey.HOST_NAME, "here");
        flags.put(ConfigurationKey.DATA_DIR, directory.toString());
        flags.putAll(settings);
        HostFacts facts = new HostFacts(List.of("here"), List.of(), Map.of(), directory);
        return Configuration.of(Sources.read(flags, Optional.empty(), Map.of()), facts);
    }

    private static int run(
            Configuration configuration, Deadlines deadlines, Consumer<Daemon.Ports> up) {
        try {
            return Daemon.run(configuration, deadlines, up);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    /// {@return the peer's EPMD port}
    public int epmdPort() {
        return ports.epmd();
    }

    /// {@return the peer's HTTP port}
    public int httpPort() {
        return ports.http().orElseThrow().getPort();
    }

    /// {@return a client for the peer's EPMD server}
    public EpmdClient epmd() {
        return new EpmdClient(new InetSocketAddress(Nodes.LOOPBACK, epmdPort()), HANG);
    }

    /// Opens a session that may write. The caller must close it.
    public MeshClient session() throws MeshClientException {
        MeshClient client = MeshClient.connect("127.0.0.1", epmdPort(), HANG);
        client.authorize(Optional.empty());
        return client;
    }

    /// {@return the token that changes need}
    public String token() {
        try (MeshClient client = MeshClient.connect("127.0.0.1", epmdPort(), HANG)) {
            String file = client.ask(TokenCalls.CHALLENGE, Nothing.NOTHING).file();
            return Operator.find(file).orElseThrow().token();
        } catch (MeshClientException e) {
            throw new AssertionError(e);
        }
    }

    /// Sends a GET request, which must be answered with 200.
    ///
    /// @param path of the resource
    /// @return the body
    /// @throws Exception if there is no answer
    public String get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + httpPort() + path);
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response =
                    client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    boolean hasEnded() {
        return exit.isDone();
    }

    @Override
    public void close() {
        assertThat(epmd().kill()).isEqualTo(new EpmdResult.Killed());
        awaitEnd();
    }

    /// Waits until the peer exits, and checks that the exit code is 0.
    public void awaitEnd() {
        assertThat(exit.orTimeout(HANG.toSeconds(), TimeUnit.SECONDS).join()).isZero();
    }
}

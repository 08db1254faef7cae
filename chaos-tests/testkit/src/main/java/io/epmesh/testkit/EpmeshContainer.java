package io.epmesh.testkit;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/// A container with an epmesh peer, whose relay carries all connections to the Erlang nodes that
/// share its network. Use it only from the test's thread.
///
/// The peers on one Docker network form a mesh. The mesh has no key, so it is not encrypted, and no
/// port is published. Configure other settings with environment variables, such as
/// `withEnv("EPMESH_LOG_LEVEL", "debug")`.
public final class EpmeshContainer extends GenericContainer<EpmeshContainer> {
    /// A network alias that all peers share, so that Docker's DNS resolves it to all of them.
    private static final String PEERS = "epmesh-peers";

    /// The readiness check. `epmesh wait` is not used because it also waits for nodes to reread
    /// their hosts files, which is unnecessary with Docker's DNS.
    private static final String HAS_JOINED =
            "case $(epmesh status --format json) in *'\"joined\":true'*) ;; *) exit 1 ;; esac";

    /// Creates a peer on a Docker network.
    ///
    /// @param image an image built from epmesh's Dockerfile
    /// @param hostName the container's host name, which is the host part of its nodes' names
    public EpmeshContainer(String image, Network network, String hostName) {
        this(DockerImageName.parse(image), network, hostName);
    }

    /// Creates a peer on a Docker network.
    ///
    /// @param image an image built from epmesh's Dockerfile
    /// @param hostName the container's host name, which is the host part of its nodes' names
    public EpmeshContainer(DockerImageName image, Network network, String hostName) {
        super(image);
        withNetwork(network);
        withNetworkAliases(hostName, PEERS);
        withCreateContainerCmdModifier(command -> command.withHostName(hostName));
        withEnv("EPMESH_RELAY", "all");
        withEnv("EPMESH_JOIN", "dns:" + PEERS);
        withEnv("EPMESH_INSECURE_GOSSIP", "true");
        waitingFor(Wait.forSuccessfulCommand(HAS_JOINED));
    }

    /// Gives an application this peer's network and host name, so that its nodes register here.
    /// Starting the application starts the peer first. Expose the application's ports on the peer.
    ///
    /// @return the application
    public <T extends GenericContainer<?>> T shareNetworkWith(T application) {
        application.dependsOn(this);
        application.withCreateContainerCmdModifier(command -> {
            if (application.getNetwork() != null || !application.getExposedPorts().isEmpty()) {
                throw new IllegalArgumentException(
                        "a container that shares a peer's network cannot have its own network or"
                                + " ports. Set them on the EpmeshContainer.");
            }
            Objects.requireNonNull(command.getHostConfig())
                    .withNetworkMode("container:" + getContainerId());
        });
        return application;
    }

    /// Returns a handle for controlling the mesh through this peer. It works while the container
    /// runs.
    public PeerHandle handle() {
        return new PeerHandle(this::epmesh);
    }

    private Launcher.Result epmesh(List<String> arguments)
            throws IOException, InterruptedException {
        ExecResult result =
                execInContainer(
                        Stream.concat(Stream.of("epmesh"), arguments.stream())
                                .toArray(String[]::new));
        return new Launcher.Result(result.getExitCode(), result.getStdout(), result.getStderr());
    }
}

package io.epmesh.testkit;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/// A host with a peer whose relay carries all connections to its nodes. Owned by the test's thread.
///
/// The peers of one Docker network form a mesh. It has no key, and no port is published. Other
/// settings are variables, such as `withEnv("EPMESH_LOG_LEVEL", "debug")`.
public final class EpmeshContainer extends GenericContainer<EpmeshContainer> {
    /// Docker resolves it to all peers of a network.
    private static final String PEERS = "epmesh-peers";

    /// `epmesh wait` would also wait for nodes to reread their hosts files. These use Docker's DNS.
    private static final String HAS_JOINED =
            "case $(epmesh status --format json) in *'\"joined\":true'*) ;; *) exit 1 ;; esac";

    /// @param image built from epmesh's Dockerfile
    /// @param hostName the host part of its nodes' names
    public EpmeshContainer(String image, Network network, String hostName) {
        this(DockerImageName.parse(image), network, hostName);
    }

    /// @param image built from epmesh's Dockerfile
    /// @param hostName the host part of its nodes' names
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

    /// The handle works while this container runs.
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

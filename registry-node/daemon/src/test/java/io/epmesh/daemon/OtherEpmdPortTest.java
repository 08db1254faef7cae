package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.TestPorts;
import io.epmesh.base.system.KernelBoot;
import io.epmesh.core.adoption.ListeningNode;
import io.epmesh.core.adoption.RegistrationLog;
import io.epmesh.core.adoption.SavedNode;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Registrations belong to an EPMD port. A peer that gets the same data directory and another port
/// must not adopt them, although their nodes are alive.
@EnabledOnOs(OS.LINUX)
class OtherEpmdPortTest {
    private static final NodeName NAME = new NodeName("a");
    private static final SelfDescription SELF = new SelfDescription("a", "here", 1_000);

    private final ListeningNode node = ListeningNode.withDescription(SELF);
    private final int port = TestPorts.reserve();

    @TempDir private Path directory;

    OtherEpmdPortTest() throws IOException {}

    @AfterEach
    void end() {
        node.close();
    }

    @Test
    void registration_isAdoptedAtItsPortOnly() throws Exception {
        RunningPeer first = start(port);
        EpmdResult.OfAlive alive = first.epmd().alive(NAME, PortInfo.ofErlangNode(node.port()));
        try (AliveConnection _ = ((EpmdResult.Registered) alive).connection()) {
            await("the node is known").until(() -> first.get("/api/v1/names").contains("verified"));
            first.close();
        }
        Files.delete(directory.resolve("epmd-port")); // `epmesh import` does not write it
        assertThat(isAdoptedAt(port)).isTrue();
        Files.delete(directory.resolve("epmd-port"));
        assertThat(isAdoptedAt(0)).isFalse();
    }

    @Test
    void logWithoutAPort_belongsToThePortLastServed() throws Exception {
        writeAsEarlierVersion();
        assertThat(isAdoptedAt(port)).isTrue();
        writeAsEarlierVersion();
        assertThat(isAdoptedAt(0)).isFalse();
    }

    private void writeAsEarlierVersion() throws IOException {
        Path file = directory.resolve("registrations.journal");
        Files.deleteIfExists(file);
        SavedNode plain = node.remembered();
        try (RegistrationLog log = RegistrationLog.open(file, KernelBoot.id())) {
            log.put(
                    new SavedNode(
                            NAME,
                            plain.info(),
                            plain.creation(),
                            plain.since(),
                            plain.source(),
                            OptionalLong.empty(),
                            Optional.of(SELF),
                            false));
        }
        Files.writeString(directory.resolve("epmd-port"), port + "\n");
    }

    private boolean isAdoptedAt(int epmdPort) throws Exception {
        try (RunningPeer peer = start(epmdPort)) {
            return peer.epmd().lookup(NAME) instanceof EpmdResult.Found;
        }
    }

    private RunningPeer start(int epmdPort) throws Exception {
        return RunningPeer.start(directory, Map.of(ConfigurationKey.EPMD_PORT, "" + epmdPort));
    }
}

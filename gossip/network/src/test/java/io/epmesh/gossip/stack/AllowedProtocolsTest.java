package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jgroups.protocols.FILE_PING;
import org.jgroups.protocols.MPING;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Test;

class AllowedProtocolsTest {
    /// If a new JGroups fails this, read how its new protocol uses sockets. Then either allow it,
    /// or add it here.
    @Test
    void protocolsOfJGroups_areAllowedOrKnownToBeUnsafe() throws Exception {
        Path path =
                Path.of(Protocol.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> refused = new ArrayList<>();
        try (JarFile jar = new JarFile(path.toFile())) {
            for (String file :
                    jar.stream()
                            .map(JarEntry::getName)
                            .filter(it -> it.matches("org/jgroups/protocols/[^$]*\\.class"))
                            .toList()) {
                String name = file.replace(".class", "").replace('/', '.');
                Class<?> type = Class.forName(name, false, Protocol.class.getClassLoader());
                if (Protocol.class.isAssignableFrom(type)
                        && !Modifier.isAbstract(type.getModifiers())
                        && !AllowedProtocols.contains(type)) {
                    refused.add(type.getSimpleName());
                }
            }
        }
        assertThat(refused)
                .containsExactlyInAnyOrder(
                        "BPING",
                        "FD_SOCK",
                        "FD_SOCK2",
                        "FORK",
                        "MPING",
                        "RELAY2",
                        "RELAY3",
                        "SHARED_LOOPBACK",
                        "SSL_KEY_EXCHANGE",
                        "STATE_SOCK",
                        "STOMP",
                        "SimpleTCP",
                        "TCPGOSSIP",
                        "TCP_NIO2",
                        "TPConfig",
                        "UDP");
    }

    @Test
    void plugin_isAllowedOnlyForDiscoveryThroughTheTransport() {
        assertThat(AllowedProtocols.contains(new FILE_PING() {}.getClass())).isTrue();
        assertThat(AllowedProtocols.contains(new MPING() {}.getClass())).isFalse();
        assertThat(AllowedProtocols.contains(new TCP() {}.getClass())).isFalse();
        assertThat(AllowedProtocols.contains(new Protocol() {}.getClass())).isFalse();
    }
}

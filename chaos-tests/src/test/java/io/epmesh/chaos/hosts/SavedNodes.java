package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// Waits for a peer to save its nodes. A peer lists a node before it has saved it, so a test must
/// wait here before it kills a peer that is to adopt the node.
public final class SavedNodes {
    private SavedNodes() {}

    public static void await(Host host, List<ErlangNode> nodes) {
        nodes.forEach(node -> await(host, node.name()));
    }

    /// Waits for the registration of a short name.
    public static void await(Host host, String name) {
        eventually().untilAsserted(() -> assertThat(journal(host)).contains(field(name)));
    }

    /// Waits until a node's last journal record has the full name from its handshake. A restarted
    /// peer has no other means to identify a node in another network namespace.
    public static void awaitFullName(Host host, ErlangNode node) {
        String[] parts = node.fullName().split("@", 2);
        String name = field(parts[0]);
        eventually()
                .untilAsserted(() -> {
                    String journal = journal(host);
                    assertThat(journal).contains(name);
                    assertThat(journal.substring(journal.lastIndexOf(name)))
                            .startsWith(name + field(parts[1]));
                });
    }

    private static String journal(Host host) throws IOException {
        return Files.readString(host.directory().resolve("data/registrations.journal"), ISO_8859_1);
    }

    /// Encodes a string as the journal does, with a 16-bit length prefix.
    private static String field(String text) {
        return "\0" + (char) text.length() + text;
    }
}

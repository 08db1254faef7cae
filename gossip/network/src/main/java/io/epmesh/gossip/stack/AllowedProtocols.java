package io.epmesh.gossip.stack;

import io.epmesh.gossip.stack.StackFile.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jgroups.protocols.Discovery;

/// The allowlist of JGroups protocols that give no access to clients without the mesh key. All
/// other protocols are refused, including those that a later JGroups adds.
final class AllowedProtocols {
    static final String OR_INSECURE =
            "or set insecure-gossip = true if you trust the whole network";

    /// Transports that get all their sockets from [StackSocketFactory], which adds TLS.
    private static final Set<String> TRANSPORTS = Set.of("TCP", "TUNNEL");

    /// Discovery protocols that only exchange addresses with a server or a directory, and reach
    /// peers through the transport.
    private static final Set<String> SOURCES =
            Set.of(
                    "DNS_PING",
                    "FILE_PING",
                    "JDBC_PING",
                    "JDBC_PING2",
                    "RACKSPACE_PING",
                    "SWIFT_PING");

    /// Protocols that open no socket. `FD_HOST` and `VERIFY_SUSPECT` may ping a host, but a ping
    /// carries no data.
    private static final Set<String> WITHOUT_SOCKETS =
            Set.of(
"""
ASYM_ENCRYPT AUTH BARRIER BATCH2 CLEAR_FLAGS COMPRESS COUNTER DAISYCHAIN
DELAY DH_KEY_EXCHANGE DISCARD DISCARD_PAYLOAD DROP DUPL EXAMPLE FD_ALL
FD_ALL2 FD_ALL3 FD_HOST FRAG FRAG2 FRAG3 FRAG4 Fragmentation GMS HDRS
INJECT_VIEW KEM_KEY_EXCHANGE LOCAL_PING MAKE_BATCH MERGE3 MFC NAKACK2 NAKACK3 NAKACK4
NON_BLOCKING_SENDS PDC PERF PING RATE RATE_LIMITER RATE_LIMITER2 RED REVERSE
REVERSE2 RSVP SEQUENCER SEQUENCER2 SERIALIZE SHARED_LOOPBACK_PING SHUFFLE
SIZE SIZE2 SNIFF SOS STABLE STATE STATE_TRANSFER STATS SYM_ENCRYPT TCPPING
THREAD_COUNT TIME TRACE UFC UNBATCH UNBATCH_OOB UNICAST3 UNICAST4
VERIFY_SUSPECT VERIFY_SUSPECT2
"""
                            .strip()
                            .split("\\s", -1));

    private AllowedProtocols() {}

    /// Whether a protocol is allowed. A plug-in must be a discovery protocol, and must not extend a
    /// protocol that is refused.
    static boolean contains(Class<?> type) {
        if (Plugins.isPlugin(type)) {
            Class<?> parent = Objects.requireNonNull(type.getSuperclass());
            return Discovery.class.isAssignableFrom(type)
                    && (parent == Discovery.class || contains(parent));
        }
        return Stream.of(TRANSPORTS, SOURCES, WITHOUT_SOCKETS)
                .anyMatch(it -> it.contains(type.getSimpleName()));
    }

    /// Throws if a protocol or attribute would bypass the mesh key. The exception lists all of
    /// them, so that the operator needs only one edit.
    static void check(List<Layer> layers) throws StackException {
        List<String> refused = new ArrayList<>();
        List<String> steps = new ArrayList<>();
        for (Layer layer : layers) {
            if (contains(layer.type())) {
                for (String attribute : bypassingAttributes(layer)) {
                    refused.add(attribute + " of " + layer.name());
                    steps.add("remove " + attribute);
                }
            } else {
                refused.add(layer.name());
                steps.add(advice(layer, layers));
            }
        }
        if (!refused.isEmpty()) {
            throw bypassing(String.join(" and ", refused), String.join(", ", steps));
        }
    }

    /// The attributes with which a protocol avoids the socket factory.
    static List<String> bypassingAttributes(Layer layer) {
        return Stream.concat(
                        Stream.of("use_nio", "tls.enabled").filter(layer::isOn),
                        Stream.of("local_transport_class").filter(layer.attributes()::containsKey))
                .toList();
    }

    static StackException bypassing(String what, String advice) {
        return new StackException(
                what + " would bypass the mesh's key", advice + ", " + OR_INSECURE);
    }

    private static String advice(Layer refused, List<Layer> all) {
        if (refused.name().equals("SSL_KEY_EXCHANGE")) {
            return "remove SSL_KEY_EXCHANGE and ASYM_ENCRYPT";
        }
        if (!refused.is(Discovery.class)
                || all.stream().anyMatch(it -> it.is(Discovery.class) && contains(it.type()))) {
            return "remove " + refused.name();
        }
        return refused.name().equals("TCPGOSSIP")
                ? "set gossip-stack = tunnel and name a router that has the mesh's key in join"
                : "replace %s with <TCPPING/> and name other peers in join"
                        .formatted(refused.name());
    }
}

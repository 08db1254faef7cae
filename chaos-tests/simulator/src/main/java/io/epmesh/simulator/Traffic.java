package io.epmesh.simulator;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// Counts messages and faults, and computes a fingerprint that is equal for identical runs.
final class Traffic {
    /// Names of message types, as `docs/internals/gossip-protocol.md` lists them.
    private static final String[] NAMES = {
        "",
        "Alive",
        "Ping",
        "Report",
        "Summary",
        "OwnersPull",
        "OwnerDelta",
        "OwnerState",
        "MappingWrites",
        "MappingsPull",
        "MappingsState",
        "Part",
        "VerificationReport",
        "BroadcastUpdate",
        "Bundle"
    };

    private static final int TYPE_AT = 3;

    private final long[] messages = new long[256];
    private final long[] bytes = new long[256];
    private final Map<String, Long> hits = new TreeMap<>();
    private long fingerprint = 1;

    void sent(byte[] message) {
        int type = message[TYPE_AT] & 0xff;
        messages[type]++;
        bytes[type] += message.length;
    }

    void hit(String what) {
        hits.merge(what, 1L, Long::sum);
    }

    /// Adds a message that arrived to the fingerprint.
    void arrived(long now, int from, int to, byte[] message) {
        fingerprint = (fingerprint * 0x9e3779b97f4a7c15L + now) * 31 + from * 1_009L + to;
        fingerprint = (fingerprint ^ (fingerprint >>> 29)) + Arrays.hashCode(message);
    }

    long fingerprint() {
        return fingerprint;
    }

    long messages() {
        return sum(messages);
    }

    long bytes() {
        return sum(bytes);
    }

    /// The number of messages that carry or request state: all but heartbeats, probes and
    /// summaries.
    long stateMessages() {
        long sum = 0;
        for (int type = 5; type < NAMES.length; type++) {
            sum += messages[type];
        }
        return sum;
    }

    /// How often each fault struck, and how many messages of each type were sent.
    Map<String, Long> hits() {
        Map<String, Long> all = new TreeMap<>(hits);
        for (int type = 0; type < messages.length; type++) {
            if (messages[type] > 0) {
                all.put(
                        "sent " + (type < NAMES.length ? NAMES[type] : "type " + type),
                        messages[type]);
            }
        }
        return all;
    }

    private static long sum(long[] values) {
        long sum = 0;
        for (long value : values) {
            sum += value;
        }
        return sum;
    }
}

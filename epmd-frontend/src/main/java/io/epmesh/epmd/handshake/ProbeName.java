package io.epmesh.epmd.handshake;

import io.epmesh.base.system.OwnAddresses;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// The node name under which a handshake runs. Immutable.
///
/// A node keeps every name that it receives as an atom until it stops, so all processes share one
/// small set of names. A handshake starts with the first name, and takes the next one only if the
/// node says that another handshake is using it.
///
/// A node refuses a second handshake under a name only if that name sorts before its own, and
/// otherwise aborts the first handshake. So the names start with `-`, the lowest character that
/// Erlang allows. No node can get such a name from `-sname` or `-name`.
///
/// The Erlang client follows the same rules in `epmesh_handshake`.
///
/// @param attempt counts from 0
record ProbeName(String purpose, int attempt) {
    /// How many handshakes for one purpose a node can have at the same time.
    static final int LIMIT = 32;

    /// The numbers in the order in which this host tries them. If all hosts had the same order,
    /// only one of their simultaneous probes would succeed in each round, which on a slow link
    /// takes seconds. The order is the same in each run, so that a host keeps using the same few
    /// names.
    private static final List<Integer> NUMBERS =
            numbers(
                    OwnAddresses.nonLoopback().stream()
                            .findFirst()
                            .map(InetAddress::hashCode)
                            .orElse(0));

    /// For handshakes that end at the node's challenge.
    static final ProbeName FOR_IDENTITY = new ProbeName("probe", 0);

    /// For handshakes that connect. They have their own names, because a node may refuse a
    /// connected name without a status, which would look like another program at the port.
    static final ProbeName FOR_COOKIE = new ProbeName("cookie", 0);

    /// Whether the status in a node's answer means that another handshake is using the name.
    static boolean meansInUse(String status) {
        return status.equals("nok") || status.equals("alive");
    }

    /// The name to try if this one is in use; empty after the last one.
    Optional<ProbeName> next() {
        return attempt + 1 < LIMIT
                ? Optional.of(new ProbeName(purpose, attempt + 1))
                : Optional.empty();
    }

    String text() {
        return "-epmesh-" + purpose + "-" + NUMBERS.get(attempt) + "@probe";
    }

    static List<Integer> numbers(int host) {
        List<Integer> numbers = new ArrayList<>(IntStream.range(0, LIMIT).boxed().toList());
        Collections.shuffle(numbers, new SplittableRandom(host));
        return List.copyOf(numbers);
    }
}

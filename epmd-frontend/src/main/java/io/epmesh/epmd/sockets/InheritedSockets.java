package io.epmesh.epmd.sockets;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The listening sockets that a service manager opened for this process, by systemd's protocol:
/// `LISTEN_FDS` of them, as descriptors 3 and up, for the process `LISTEN_PID`.
public sealed interface InheritedSockets {
    /// systemd's SD_LISTEN_FDS_START.
    int FIRST_DESCRIPTOR = 3;

    /// The maximum number of inherited sockets, as in OTP's epmd.
    int MAX_SOCKETS = 16;

    /// No sockets were inherited, so the server opens its own.
    record None() implements InheritedSockets {}

    /// Inherited sockets, which the server uses instead of the configured port and addresses.
    ///
    /// @param descriptors 1 to [#MAX_SOCKETS] file descriptors
    record Descriptors(List<Integer> descriptors) implements InheritedSockets {}

    /// `LISTEN_FDS` is invalid, so the start must fail. If the server opened its own sockets
    /// instead, nobody would serve the sockets of the service manager.
    record Broken(String reason) implements InheritedSockets {}

    /// The sockets for the process with this id, from its environment. Variables for another
    /// process, such as an ancestor that passed them on, are ignored.
    static InheritedSockets of(Map<String, String> environment, long pid) {
        String count = environment.get("LISTEN_FDS");
        if (count == null || !Long.toString(pid).equals(environment.get("LISTEN_PID"))) {
            return new None();
        }
        if (!count.matches("\\d{1,2}") || Integer.parseInt(count) > MAX_SOCKETS) {
            return new Broken("LISTEN_FDS: %s (expected: 1..%d)".formatted(count, MAX_SOCKETS));
        }
        return count.matches("0+")
                ? new Broken("LISTEN_FDS: 0 (expected: 1..%d)".formatted(MAX_SOCKETS))
                : new Descriptors(
                        IntStream.range(0, Integer.parseInt(count))
                                .mapToObj(each -> FIRST_DESCRIPTOR + each)
                                .toList());
    }
}

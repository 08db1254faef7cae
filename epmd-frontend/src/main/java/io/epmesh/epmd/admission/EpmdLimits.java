package io.epmesh.epmd.admission;

import io.epmesh.epmd.nodes.NodeTimes;
import java.time.Duration;

/// The server's timeouts, and its limits on connections and registrations.
///
/// @param packetTimeout longest silence while waiting for a request, like epmd's `-packet_timeout`;
///   each byte restarts it. A lower value frees slots sooner and cuts off slow links. Default 60 s
/// @param requestDeadline longest time from accept to the end of the reply, even if bytes keep
///   coming: it stops clients that send a byte a minute. Default 240 s
/// @param takenNameGrace how long a request for a name that is in use waits for the current holder
///   to disconnect, since the holder's FIN may be in flight. Zero refuses at once. Default 200 ms
/// @param registrations maximum number of registered names; further ones are refused. All other
///   hosts together may use half of it. Default 65,536
/// @param registrationsPerSource maximum number of names registered from one address (IPv6: one
///   /64) of another host. Default 1,024
/// @param unidentified maximum number of connections that have not registered; further ones are
///   closed. All other hosts together may use half of it. Default 32,768; the usual limit on open
///   files is lower, and applies first
/// @param unidentifiedPerSource maximum number of such connections from one address (IPv6: one /64)
///   of another host. Default 512
public record EpmdLimits(
        Duration packetTimeout,
        Duration requestDeadline,
        Duration takenNameGrace,
        int registrations,
        int registrationsPerSource,
        int unidentified,
        int unidentifiedPerSource) {
    /// The defaults.
    public static final EpmdLimits DEFAULTS =
            new EpmdLimits(
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(240),
                    NodeTimes.GRACE,
                    65_536,
                    1_024,
                    32_768,
                    512);

    /// @throws IllegalArgumentException if `takenNameGrace` is negative, or another limit is not
    ///   positive
    public EpmdLimits {
        positive("packetTimeout", packetTimeout.toNanos());
        positive("requestDeadline", requestDeadline.toNanos());
        positive("takenNameGrace", takenNameGrace.toNanos() + 1);
        positive("registrations", registrations);
        positive("registrationsPerSource", registrationsPerSource);
        positive("unidentified", unidentified);
        positive("unidentifiedPerSource", unidentifiedPerSource);
    }

    private static void positive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: positive)");
        }
    }

    /// The same limits with another packet timeout.
    public EpmdLimits withPacketTimeout(Duration timeout) {
        return new EpmdLimits(
                timeout,
                requestDeadline,
                takenNameGrace,
                registrations,
                registrationsPerSource,
                unidentified,
                unidentifiedPerSource);
    }
}

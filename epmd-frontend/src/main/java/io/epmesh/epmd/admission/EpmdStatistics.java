package io.epmesh.epmd.admission;

/// Counts since the server started.
///
/// @param connections accepted connections
/// @param replies replies written
/// @param handedOver connections that an `Extension` took over
/// @param violations connections closed for a protocol violation
/// @param notAllowed connections and requests refused for lack of permission
/// @param timeouts connections closed after a packet timeout or the request deadline
/// @param turnedAway connections closed because of the limit on unregistered connections, or the
///   limit on unread replies
/// @param acceptFailures failed accepts, usually for lack of file descriptors
/// @param lookupsFound lookups answered with a port
/// @param lookupsMissing lookups of unknown names
public record EpmdStatistics(
        long connections,
        long replies,
        long handedOver,
        long violations,
        long notAllowed,
        long timeouts,
        long turnedAway,
        long acceptFailures,
        long lookupsFound,
        long lookupsMissing) {}

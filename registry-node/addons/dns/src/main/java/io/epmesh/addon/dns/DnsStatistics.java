package io.epmesh.addon.dns;

/// Counters of the DNS port since the peer started.
///
/// @param queries well-formed queries
/// @param malformed other messages, which got no answer
public record DnsStatistics(long queries, long malformed) {
    /// The figures of a peer without a DNS port.
    public static final DnsStatistics NONE = new DnsStatistics(0, 0);
}

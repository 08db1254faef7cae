package io.epmesh.addon.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecordType;
import java.util.Optional;

/// A DNS query. Treat its bytes as immutable.
///
/// @param message as it arrived, without the length that TCP puts first
/// @param questionEnd offset of the first byte after the question
/// @param name in lower case, without the final dot
/// @param isStandard whether it has the opcode QUERY and the class IN
/// @param edns its OPT record, if it has one
record Query(
        ByteBuf message,
        int questionEnd,
        String name,
        DnsRecordType type,
        boolean isStandard,
        Optional<Edns> edns) {
    /// What a client announces with EDNS (RFC 6891).
    ///
    /// @param datagramBytes the largest answer that it takes by UDP
    record Edns(int version, int datagramBytes) {}

    /// How a query and its answer travel.
    enum Transport {
        UDP,
        TCP
    }
}

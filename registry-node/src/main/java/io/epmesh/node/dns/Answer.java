package io.epmesh.node.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The mesh's answer to a query. All records belong to the name of the question.
record Answer(DnsResponseCode code, List<Data> records) {
    static final Answer NO_SUCH_NAME = new Answer(DnsResponseCode.NXDOMAIN, List.of());
    static final Answer NO_SUCH_TYPE = new Answer(DnsResponseCode.NOERROR, List.of());
    static final Answer REFUSED = new Answer(DnsResponseCode.REFUSED, List.of());
    static final Answer UNKNOWN_EDNS = new Answer(DnsResponseCode.BADVERS_OR_BADSIG, List.of());

    /// The content of a record.
    sealed interface Data {
        default DnsRecordType type() {
            return switch (this) {
                case Address(InetAddress address) ->
                        address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
                case Pointer _ -> DnsRecordType.PTR;
                case Service _ -> DnsRecordType.SRV;
            };
        }

        default boolean answers(DnsRecordType asked) {
            return asked.equals(type()) || asked.equals(DnsRecordType.ANY);
        }
    }

    record Address(InetAddress address) implements Data {}

    record Pointer(String host) implements Data {}

    record Service(String target, int port) implements Data {}

    /// The answer for a name that exists, with its records of the requested type.
    static Answer of(DnsRecordType type, Collection<? extends Data> all) {
        List<Data> records = new ArrayList<>(all);
        records.removeIf(data -> !data.answers(type));
        return new Answer(DnsResponseCode.NOERROR, records);
    }

    static Answer ofAddresses(DnsRecordType type, List<InetAddress> addresses) {
        return of(type, addresses.stream().map(Address::new).toList());
    }
}

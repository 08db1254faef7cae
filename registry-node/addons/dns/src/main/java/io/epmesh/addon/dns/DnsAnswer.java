package io.epmesh.addon.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The mesh's answer to a query. All records belong to the name of the question.
record DnsAnswer(DnsResponseCode code, List<Data> records) {
    static final DnsAnswer NO_SUCH_NAME = new DnsAnswer(DnsResponseCode.NXDOMAIN, List.of());
    static final DnsAnswer NO_SUCH_TYPE = new DnsAnswer(DnsResponseCode.NOERROR, List.of());
    static final DnsAnswer REFUSED = new DnsAnswer(DnsResponseCode.REFUSED, List.of());
    static final DnsAnswer UNKNOWN_EDNS =
            new DnsAnswer(DnsResponseCode.BADVERS_OR_BADSIG, List.of());

    /// The content of a record.
    sealed interface Data {
        default DnsRecordType type() {
            return switch (this) {
                case Address(InetAddress address) ->
                        address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
                case Service _ -> DnsRecordType.SRV;
            };
        }

        default boolean answers(DnsRecordType asked) {
            return asked.equals(type()) || asked.equals(DnsRecordType.ANY);
        }
    }

    record Address(InetAddress address) implements Data {}

    record Service(String target, int port) implements Data {}

    /// The answer for a name that exists, with its records of the requested type.
    static DnsAnswer of(DnsRecordType type, Collection<? extends Data> all) {
        List<Data> records = new ArrayList<>(all);
        records.removeIf(data -> !data.answers(type));
        return new DnsAnswer(DnsResponseCode.NOERROR, records);
    }

    static DnsAnswer ofAddresses(DnsRecordType type, List<InetAddress> addresses) {
        return of(type, addresses.stream().map(Address::new).toList());
    }
}

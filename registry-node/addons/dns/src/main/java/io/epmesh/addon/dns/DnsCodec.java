package io.epmesh.addon.dns;

import io.epmesh.core.lookup.DomainNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// DNS messages (RFC 1035, section 4).
///
/// ```
/// | id 16 | flags 16 | counts 16 each: questions, answers, authorities, additional |
/// | question: name, type 16, class 16 |
/// | records: name, type 16, class 16, lifetime 32, length 16, data |
/// ```
///
/// Netty's codec reads the names and records. They are written here, because its encoder repeats
/// the name in each record, and 1,000 SRV records would not fit into a message.
///
/// With dnsjava, a peer needs more processor time for each query.
final class DnsCodec {
    /// A question has at most 259 bytes; the rest is room for options of EDNS.
    static final int MAX_QUERY_BYTES = 1_024;

    static final int MAX_MESSAGE_BYTES = 0xffff;

    private static final int HEADER_BYTES = 12;
    private static final int OPT_BYTES = 11;
    private static final int MAX_NAME_BYTES = 255;
    private static final int PLAIN_DATAGRAM_BYTES = 512;
    private static final int EDNS_DATAGRAM_BYTES = 4_096;
    private static final int TTL_SECONDS = 1;

    private static final int FLAGS_AT = 2;
    private static final int ANSWERS_AT = 6;
    private static final int AUTHORITIES_AT = 8;

    private static final int RESPONSE = 0x8000;
    private static final int OPCODE = 0x7800;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int CODE = 0x000f;

    /// A compression pointer to the name of the question.
    private static final int QUESTION_NAME = 0xc000 | HEADER_BYTES;

    private DnsCodec() {}

    /// Reads a query; empty if it is malformed, too long, or a response.
    static Optional<Query> decode(ByteBuf packet) {
        if (packet.readableBytes() > MAX_QUERY_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(query(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet))));
        } catch (DecoderException | IndexOutOfBoundsException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// The answer FORMERR to a message that [#decode] has rejected; empty if it has no id, or is a
    /// response itself.
    static Optional<ByteBuf> formatError(ByteBuf packet) {
        ByteBuf in = packet.slice();
        int flags = in.readableBytes() > FLAGS_AT ? in.getUnsignedByte(FLAGS_AT) << Byte.SIZE : 0;
        if (in.readableBytes() < FLAGS_AT || (flags & RESPONSE) != 0) {
            return Optional.empty();
        }
        int code = DnsResponseCode.FORMERR.intValue();
        return Optional.of(
                Unpooled.buffer(HEADER_BYTES)
                        .writeShort(in.getShort(0))
                        .writeShort(RESPONSE | (flags & (OPCODE | RECURSION_DESIRED)) | code)
                        .writeZero(4 * Short.BYTES));
    }

    private static Query query(ByteBuf in) {
        int flags = in.skipBytes(FLAGS_AT).readUnsignedShort();
        int questions = in.readUnsignedShort();
        int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
        String name = DefaultDnsRecordDecoder.decodeName(in);
        if ((flags & RESPONSE) != 0
                || questions != 1
                || in.readerIndex() - HEADER_BYTES > MAX_NAME_BYTES) {
            throw new DecoderException("not a query with one valid question");
        }
        DnsRecordType type = DnsRecordType.valueOf(in.readUnsignedShort());
        boolean isStandard = in.readUnsignedShort() == DnsRecord.CLASS_IN && (flags & OPCODE) == 0;
        int questionEnd = in.readerIndex();
        Optional<Query.Edns> edns = Optional.empty();
        for (int i = 0; i < records; i++) {
            DnsRecord record = record(in);
            if (record.type().equals(DnsRecordType.OPT)) {
                int version = (int) (record.timeToLive() >> 16) & 0xff;
                edns = Optional.of(new Query.Edns(version, record.dnsClass()));
            }
            ReferenceCountUtil.release(record);
        }
        String plain = DomainNames.lower(name.substring(0, name.length() - 1));
        return new Query(in.readerIndex(0), questionEnd, plain, type, isStandard, edns);
    }

    private static DnsRecord record(ByteBuf in) {
        try {
            return Objects.requireNonNull(DnsRecordDecoder.DEFAULT.decodeRecord(in), "truncated");
        } catch (Exception e) { // the decoder declares no narrower type
            throw new DecoderException(e);
        }
    }

    /// Writes an answer. If it is too long, it has the records that fit and is marked as truncated.
    static ByteBuf encode(Query query, DnsAnswer answer, Query.Transport transport) {
        int code = answer.code().intValue();
        boolean isAuthoritative =
                answer.code().equals(DnsResponseCode.NOERROR)
                        || answer.code().equals(DnsResponseCode.NXDOMAIN);
        ByteBuf request = query.message();
        int flags =
                RESPONSE
                        | (request.getShort(FLAGS_AT) & (OPCODE | RECURSION_DESIRED))
                        | (isAuthoritative ? AUTHORITATIVE : 0)
                        | (code & CODE);
        int options = query.edns().isPresent() ? 1 : 0;
        ByteBuf out = Unpooled.buffer();
        out.writeShort(request.getShort(0)).writeShort(flags);
        out.writeShort(1).writeShort(0).writeShort(0).writeShort(options);
        out.writeBytes(request, HEADER_BYTES, query.questionEnd() - HEADER_BYTES);
        int written =
                records(
                        out,
                        answer.records(),
                        maxResponseBytes(query, transport) - options * OPT_BYTES);
        out.setShort(ANSWERS_AT, written);
        if (written < answer.records().size()) {
            out.setShort(FLAGS_AT, flags | TRUNCATED);
        } else if (written == 0 && isAuthoritative && DomainNames.isInMeshZone(query.name())) {
            authority(out.setShort(AUTHORITIES_AT, 1));
        }
        if (options > 0) {
            out.writeByte(0).writeShort(DnsRecordType.OPT.intValue());
            out.writeShort(EDNS_DATAGRAM_BYTES).writeByte(code >> 4).writeZero(5);
        }
        return out;
    }

    private static int maxResponseBytes(Query query, Query.Transport transport) {
        return switch (transport) {
            case TCP -> MAX_MESSAGE_BYTES;
            case UDP ->
                    Math.clamp(
                            query.edns().map(Query.Edns::datagramBytes).orElse(0),
                            PLAIN_DATAGRAM_BYTES,
                            EDNS_DATAGRAM_BYTES);
        };
    }

    /// Writes as many records as fit before the offset `end`, and returns their number.
    private static int records(ByteBuf out, List<DnsAnswer.Data> records, int end) {
        int written = 0;
        for (DnsAnswer.Data data : records) {
            int start = out.writerIndex();
            int dataStart = beginData(out.writeShort(QUESTION_NAME), data.type());
            switch (data) {
                case DnsAnswer.Address(InetAddress address) -> out.writeBytes(address.getAddress());
                case DnsAnswer.Service(String target, int port) ->
                        name(out.writeInt(0).writeShort(port), target);
            }
            endData(out, dataStart);
            if (out.writerIndex() > end) {
                out.writerIndex(start);
                break;
            }
            written++;
        }
        return written;
    }

    /// The SOA record tells caches how long a negative answer lasts (RFC 2308).
    private static void authority(ByteBuf out) {
        name(out, DomainNames.MESH_ZONE);
        int dataStart = beginData(out, DnsRecordType.SOA);
        name(out, DomainNames.MESH_ZONE);
        name(out, "nobody.invalid");
        out.writeZero(4 * Integer.BYTES); // serial and timers, which only zone transfers use
        endData(out.writeInt(TTL_SECONDS), dataStart);
    }

    private static int beginData(ByteBuf out, DnsRecordType type) {
        out.writeShort(type.intValue()).writeShort(DnsRecord.CLASS_IN).writeInt(TTL_SECONDS);
        return out.writeShort(0).writerIndex();
    }

    private static void endData(ByteBuf out, int start) {
        out.setShort(start - Short.BYTES, out.writerIndex() - start);
    }

    /// Writes a domain name without compression. The name must satisfy [DomainNames#isValid].
    private static void name(ByteBuf out, String name) {
        for (String label : name.split("\\.", -1)) {
            ByteBufUtil.writeAscii(out.writeByte(label.length()), label);
        }
        out.writeByte(0);
    }

    /// Builds a query. The name must be valid.
    static Query newQuery(String name, DnsRecordType type) {
        ByteBuf out = Unpooled.buffer().writeShort(ThreadLocalRandom.current().nextInt());
        name(out.writeShort(RECURSION_DESIRED).writeShort(1).writeZero(3 * Short.BYTES), name);
        return query(out.writeShort(type.intValue()).writeShort(DnsRecord.CLASS_IN));
    }

    /// Whether a message has the header of a response to a query.
    static boolean isResponse(ByteBuf message, Query query) {
        return message.readableBytes() >= HEADER_BYTES
                && message.getShort(0) == query.message().getShort(0)
                && (message.getShort(FLAGS_AT) & RESPONSE) != 0;
    }

    /// Copies a response that was received for an identical query, and sets its id to that of
    /// `query`.
    static ByteBuf asResponseTo(Query query, ByteBuf response) {
        return Unpooled.copiedBuffer(response).setShort(0, query.message().getShort(0));
    }

    /// Whether a response has answer records, or would have them if it were not truncated.
    static boolean hasRecords(ByteBuf response) {
        return code(response).equals(DnsResponseCode.NOERROR)
                && (response.getShort(ANSWERS_AT) != 0
                        || (response.getShort(FLAGS_AT) & TRUNCATED) != 0);
    }

    static DnsResponseCode code(ByteBuf response) {
        return DnsResponseCode.valueOf(response.getShort(FLAGS_AT) & CODE);
    }

    /// Reads the addresses in the response to a query for A or AAAA.
    static List<InetAddress> addresses(ByteBuf response, Query query) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            ByteBuf in = response.duplicate().skipBytes(query.questionEnd());
            for (int i = response.getUnsignedShort(ANSWERS_AT); i > 0; i--) {
                DnsRecord record = record(in);
                if (record instanceof DnsRawRecord raw && raw.type().equals(query.type())) {
                    addresses.add(InetAddress.getByAddress(ByteBufUtil.getBytes(raw.content())));
                }
                ReferenceCountUtil.release(record);
            }
        } catch (DecoderException | IndexOutOfBoundsException e) {
            throw new IOException("malformed DNS response", e);
        }
        return addresses;
    }
}

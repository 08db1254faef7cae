package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.discovery.NetworkReport;
import java.util.List;

/// Codec for the network report at the end of a status answer.
final class NetworkCodec {
    private NetworkCodec() {}

    static void report(FieldWriter out, NetworkReport report) {
        out.list(report.problems(), EntryCodec::problem)
                .list(report.otherKeys(), FieldWriter::string)
                .optional(report.stack(), NetworkCodec::stack);
    }

    static NetworkReport report(FieldReader in) {
        return new NetworkReport(
                in.list("joinProblems", EntryCodec::problem),
                strings(in, "otherKeys"),
                in.optional("stack", NetworkCodec::stack));
    }

    private static void stack(FieldWriter out, NetworkReport.Stack stack) {
        out.record(f ->
                f.list(stack.protocols(), FieldWriter::string)
                        .list(stack.view(), FieldWriter::string)
                        .list(stack.ignored(), EntryCodec::problem));
    }

    private static NetworkReport.Stack stack(FieldReader in) {
        return EntryCodec.entry(
                in,
                "stack",
                f ->
                        new NetworkReport.Stack(
                                strings(f, "protocols"),
                                strings(f, "view"),
                                f.list("ignored", EntryCodec::problem)));
    }

    private static List<String> strings(FieldReader in, String name) {
        return in.list(name, f -> f.string(name));
    }
}

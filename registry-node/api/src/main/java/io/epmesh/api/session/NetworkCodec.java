package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.NetworkReport;
import java.util.List;

/// Codec for the network report at the end of a status answer. An answer from an older peer ends
/// before the field `joinProblems` or before `otherKeys`.
final class NetworkCodec {
    private NetworkCodec() {}

    static void report(FieldWriter out, NetworkReport report) {
        out.list(report.problems(), EntryCodec::problem)
                .list(report.otherKeys(), FieldWriter::string)
                .optional(report.stack(), NetworkCodec::stack);
    }

    static NetworkReport report(FieldReader in) {
        List<JoinProblem> problems =
                in.hasMore() ? in.list("joinProblems", EntryCodec::problem) : List.of();
        return in.hasMore()
                ? new NetworkReport(
                        problems,
                        strings(in, "otherKeys"),
                        in.optional("stack", NetworkCodec::stack))
                : NetworkReport.of(problems);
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

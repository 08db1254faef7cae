package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Codec for the cables and rules in answers. Each is a record, `size:32` and fields; later
/// versions append fields.
final class CableCodec {
    private static final List<CableView.State> STATES =
            List.of(CableView.State.WAITING, CableView.State.JOINED, CableView.State.BROKEN);
    private static final List<RuleWarning.Kind> WARNING_KINDS =
            List.of(
                    RuleWarning.Kind.NO_CABLE,
                    RuleWarning.Kind.UNATTRIBUTED,
                    RuleWarning.Kind.SILENT);

    private CableCodec() {}

    static void changed(FieldWriter out, RuleCalls.Changed answer) {
        RuleResult.Report report = answer.report();
        out.bool(answer.more())
                .list(answer.warnings(), CableCodec::warning)
                .optional(report.rule().map(RuleId::toString), FieldWriter::string)
                .u32(report.removed())
                .list(report.remaining(), CableCodec::remaining);
    }

    static RuleCalls.Changed changed(FieldReader in) {
        return new RuleCalls.Changed(
                in.bool("more"), in.list("remarks", CableCodec::warning), report(in));
    }

    private static RuleResult.Report report(FieldReader in) {
        return new RuleResult.Report(
                in.optional("rule", CableCodec::ruleId),
                (int) in.u32("removed"),
                in.list("remaining", CableCodec::remaining));
    }

    private static void remaining(FieldWriter out, RuleResult.Remaining rule) {
        out.record(fields -> fields.string(rule.rule().toString()).string(rule.text()));
    }

    private static RuleResult.Remaining remaining(FieldReader in) {
        return in.record(
                "remaining", it -> new RuleResult.Remaining(ruleId(it), it.string("text")));
    }

    private static RuleId ruleId(FieldReader in) {
        try {
            return RuleId.parse(in.string("rule"));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static void warning(FieldWriter out, RuleWarning warning) {
        out.record(it ->
                it.choice(warning.kind(), WARNING_KINDS)
                        .string(warning.one())
                        .string(warning.other()));
    }

    private static RuleWarning warning(FieldReader in) {
        return in.record(
                "remark",
                it ->
                        new RuleWarning(
                                it.choice("kind", WARNING_KINDS),
                                it.string("one"),
                                it.string("other")));
    }

    static void row(FieldWriter out, CableRow row) {
        switch (row) {
            case CableRow.Cut(RuleEntry cut) -> out.u8(0).record(fields -> cut(fields, cut));
            case CableRow.Cable(CableEntry cable) ->
                    out.u8(1).record(fields -> cable(fields, cable));
            case CableRow.Silent(String peer) -> out.u8(2).record(fields -> fields.string(peer));
        }
    }

    static CableRow row(FieldReader in) {
        int kind = in.u8("row");
        return switch (kind) {
            case 0 -> in.record("cut", fields -> new CableRow.Cut(cutEntry(fields)));
            case 1 -> in.record("cable", fields -> new CableRow.Cable(cable(fields)));
            case 2 -> in.record("silent", fields -> new CableRow.Silent(fields.string("peer")));
            default -> throw new MalformedException("row: %d (expected: 0..2)".formatted(kind));
        };
    }

    private static void cut(FieldWriter out, RuleEntry cut) {
        out.string(cut.pair().low().toString()).string(cut.pair().high().toString());
        out.put(cut.lowToHigh()).put(cut.highToLow());
        out.optional(cut.remaining().map(Duration::toMillis), FieldWriter::i64)
                .string(cut.writer())
                .time(cut.when())
                .string(cut.rule().toString());
        Effect.writeLimits(out, cut.lowToHigh(), cut.highToLow());
    }

    private static RuleEntry cutEntry(FieldReader in) {
        String low = in.string("low");
        String high = in.string("high");
        NodePair pair;
        try {
            pair = NodePair.of(NodePattern.parse(low), NodePattern.parse(high));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        Effect lowToHigh = Effect.read(in);
        Effect highToLow = Effect.read(in);
        Optional<Duration> remaining =
                in.optional("remaining", f -> f.i64("remaining")).map(Duration::ofMillis);
        String writer = in.string("writer");
        Instant when = in.time("when");
        RuleId rule = ruleId(in);
        return new RuleEntry(
                pair,
                lowToHigh.readLimit(in),
                highToLow.readLimit(in),
                remaining,
                writer,
                when,
                rule);
    }

    private static void cable(FieldWriter out, CableEntry entry) {
        CableView cable = entry.cable();
        out.string(entry.peer())
                .string(cable.source())
                .string(cable.target())
                .choice(cable.state(), STATES)
                .put(cable.treatment().toTarget())
                .put(cable.treatment().toSource())
                .i64(cable.age().toMillis())
                .i64(cable.bytesToTarget())
                .i64(cable.bytesToSource())
                .bool(cable.resumable())
                .u8(cable.notResumableReason().code());
        Effect.writeLimits(out, cable.treatment().toTarget(), cable.treatment().toSource());
    }

    private static CableEntry cable(FieldReader in) {
        return new CableEntry(
                in.string("peer"),
                new CableView(
                                in.string("source"),
                                in.string("target"),
                                in.choice("state", STATES),
                                new Treatment(Effect.read(in), Effect.read(in)),
                                Duration.ofMillis(in.i64("age")),
                                in.i64("bytesToTarget"),
                                in.i64("bytesToSource"),
                                in.bool("resumable"),
                                NotResumableReason.of(in.u8("obstacle")))
                        .with(effect -> effect.readLimit(in)));
    }
}

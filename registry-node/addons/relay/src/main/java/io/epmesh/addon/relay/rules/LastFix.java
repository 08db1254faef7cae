package io.epmesh.addon.relay.rules;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import java.util.List;
import java.util.Optional;

/// Records which host most recently removed fault rules, so that every peer can name that host in
/// its event log. A replicated removal carries no value that could hold the name. Each removal
/// overwrites the record under [#KEY].
///
/// ```
/// | writer | count 32 | id 64, for each rule |
/// ```
record LastFix(String writer, List<RuleId> rules) {
    static final Key KEY = new Key(5, Bytes.EMPTY);

    /// Limits the rule ids in a record, so that the record fits into one gossip value.
    private static final int MAX_RULES = 800;

    MappingChange change() {
        List<RuleId> listed = rules.stream().limit(MAX_RULES).toList();
        return MappingChange.put(
                KEY,
                new FieldWriter()
                        .string(writer)
                        .list(listed, (out, id) -> out.i64(id.value()))
                        .toBytes());
    }

    static Optional<LastFix> decode(Bytes value) {
        return FieldReader.tryRead(
                value,
                in ->
                        new LastFix(
                                in.string("writer"),
                                in.list("rules", it -> new RuleId(it.i64("id")))));
    }
}

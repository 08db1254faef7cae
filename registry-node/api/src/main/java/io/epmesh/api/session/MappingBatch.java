package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.Ranges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The request of [MappingCalls#BATCH].
public record MappingBatch(List<Change> changes) {
    public static final int MAX_CHANGES = 2_000;

    /// The room for changes in a request, after the frame's header and the length of the list.
    public static final int MAX_BYTES = Frame.MAX_REQUEST - Frame.MIN_LENGTH - Integer.BYTES;

    static final Codec<MappingBatch> CODEC =
            new Codec<>(
                    (out, it) -> out.list(it.changes, MappingCodec::change),
                    in -> new MappingBatch(in.list("changes", MappingCodec::change)));

    /// One mapping to add or to remove.
    ///
    /// @param put empty for a removal. It has an address, so the peer resolves no name for a batch
    public record Change(String node, Optional<SentMapping> put) {
        /// {@return the addition of a mapping whose request has an address}
        public static Change of(MappingRequest request) {
            return new Change(request.node().toString(), Optional.of(SentMapping.of(request)));
        }

        public static Change removal(FullName node) {
            return new Change(node.toString(), Optional.empty());
        }

        /// {@return the size of this change in a request}
        public int bytes() {
            return new FieldWriter()
                    .put(out -> MappingCodec.change(out, this))
                    .toBuffer()
                    .remaining();
        }
    }

    /// Validates the changes.
    ///
    /// @throws IllegalArgumentException if a change is invalid, or their number is
    public MappingEdits checked() {
        Ranges.check("changes", changes.size(), 1, MAX_CHANGES);
        List<MappingRequest> additions = new ArrayList<>();
        List<FullName> removals = new ArrayList<>();
        for (Change change : changes) {
            change.put()
                    .ifPresentOrElse(
                            it -> additions.add(it.checked()),
                            () -> removals.add(FullName.parse(change.node())));
        }
        return new MappingEdits(additions, removals);
    }
}

package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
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
                    (out, it) -> out.list(it.changes, (fields, change) -> change.write(fields)),
                    in -> new MappingBatch(in.list("changes", Change::read)));

    /// One mapping to add or to remove.
    ///
    /// @param put empty for a removal
    public record Change(String node, Optional<Put> put) {
        /// {@return the addition of a mapping whose request has an address}
        public static Change of(MappingRequest request) {
            Put put =
                    new Put(
                            request.host(),
                            request.address().orElseThrow(),
                            request.port(),
                            request.override(),
                            request.target());
            return new Change(request.node().toString(), Optional.of(put));
        }

        public static Change removal(FullName node) {
            return new Change(node.toString(), Optional.empty());
        }

        /// {@return the size of this change in a request}
        public int bytes() {
            return new FieldWriter().put(this::write).toBuffer().remaining();
        }

        private void write(FieldWriter out) {
            out.string(node).optional(put, (fields, it) -> it.write(fields));
        }

        private static Change read(FieldReader in) {
            return new Change(in.string("node"), in.optional("mapping", Put::read));
        }
    }

    /// The fields of a [MappingRequest]. The address is required, so that the peer resolves no host
    /// names for a batch.
    public record Put(
            Optional<String> host,
            String address,
            int port,
            boolean override,
            Optional<MappingTarget> target) {
        private MappingRequest checked(String node) {
            return new MappingRequest(
                    FullName.parse(node), host, Optional.of(address), port, override, target);
        }

        private void write(FieldWriter out) {
            out.optional(host, FieldWriter::string)
                    .string(address)
                    .u16(port)
                    .bool(override)
                    .optional(target, (fields, it) -> it.write(fields));
        }

        private static Put read(FieldReader in) {
            return new Put(
                    in.optional("host", it -> it.string("host")),
                    in.string("address"),
                    in.u16("port"),
                    in.bool("override"),
                    in.optional("target", MappingTarget::read));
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
                            it -> additions.add(it.checked(change.node())),
                            () -> removals.add(FullName.parse(change.node())));
        }
        return new MappingEdits(additions, removals);
    }
}

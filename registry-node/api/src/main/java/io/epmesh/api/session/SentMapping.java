package io.epmesh.api.session;

import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.util.Optional;

/// A [MappingRequest] as a session carries it. It is not validated yet, so that a wrong name gets a
/// refusal, and does not end the session. Only a [MappingBatch] carries `address` and `target`.
public record SentMapping(
        String node, MappingValue value, Optional<String> address, Optional<MappingTarget> target) {
    public SentMapping(String node, MappingValue value) {
        this(node, value, Optional.empty(), Optional.empty());
    }

    public static SentMapping of(MappingRequest request) {
        return new SentMapping(
                request.node().toString(), request.value(), request.address(), request.target());
    }

    /// Validates the fields.
    ///
    /// @throws IllegalArgumentException if a field is invalid
    public MappingRequest checked() {
        return new MappingRequest(FullName.parse(node), value, address, target);
    }
}

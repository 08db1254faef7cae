package io.epmesh.node.session;

/// The other side sent bytes that violate the mesh protocol.
final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    MalformedException(String reason) {
        super(reason);
        this.reason = reason;
    }

    String reason() {
        return reason;
    }
}

package io.epmesh.api.session;

/// Says in one sentence why a [MeshClient] failed.
public abstract sealed class MeshClientException extends Exception {
    private static final long serialVersionUID = 1;

    private MeshClientException(String message) {
        super(message);
    }

    static MeshClientException of(Failure failure) {
        if (failure.code() == ErrorCode.UNKNOWN_TYPE.number()) {
            return new Refused(
                    "the peer is older than this command, and does not know the request. Upgrade"
                            + " the peer, and restart it");
        }
        return failure.code() == ErrorCode.INTERNAL.number()
                ? new Bug(failure.text())
                : new Refused(failure.text());
    }

    /// No peer answers at the address, or not in time.
    public static final class Unreachable extends MeshClientException {
        private static final long serialVersionUID = 1;

        public Unreachable(String message) {
            super(message);
        }
    }

    /// The server is not epmesh, or violates its protocol.
    public static final class NotEpmesh extends MeshClientException {
        private static final long serialVersionUID = 1;

        NotEpmesh(String message) {
            super(message);
        }
    }

    /// A bug in the peer kept it from answering.
    public static final class Bug extends MeshClientException {
        private static final long serialVersionUID = 1;

        Bug(String message) {
            super(message);
        }
    }

    /// The peer answered with an error, so the request had no effect.
    public static final class Refused extends MeshClientException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }
}

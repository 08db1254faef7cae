package io.epmesh.doctor.inspection;

/// Thrown if the peer or its DNS server does not answer a check's request. `CheckResults.attempt`
/// reports the step as not checked, so that the failure is not mistaken for an empty answer.
public final class QueryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param reason what failed, worded to fit into a longer sentence
    public QueryException(String reason) {
        super(reason);
    }
}

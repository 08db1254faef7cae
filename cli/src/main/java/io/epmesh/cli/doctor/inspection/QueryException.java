package io.epmesh.cli.doctor.inspection;

/// The peer or its name server did not answer a question of a check. `CheckResults.attempt` reports
/// it, so that no check mistakes the failure for an answer.
public final class QueryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param reason a clause
    public QueryException(String reason) {
        super(reason);
    }
}

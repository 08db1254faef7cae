package io.epmesh.cli;

/// The program's exit codes. Scripts rely on them, so they never change.
final class ExitCode {
    static final int OK = 0;

    /// Not found, not converged, refused.
    static final int NO = 1;

    static final int USAGE = 2;

    /// No peer answers, or not in time to know whether a write succeeded.
    static final int NO_PEER = 3;

    /// A bug in the command, or in the peer that it asked. `EX_SOFTWARE` of sysexits.h.
    static final int BUG = 70;

    private ExitCode() {}
}

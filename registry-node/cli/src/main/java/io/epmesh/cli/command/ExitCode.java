package io.epmesh.cli.command;

/// The program's exit codes. Scripts rely on them, so they never change.
public final class ExitCode {
    public static final int OK = 0;

    /// A negative result: for example, a node was not found, the mesh has not converged, or a write
    /// was refused.
    public static final int NO = 1;

    public static final int USAGE = 2;

    /// No peer answers, or not in time to know whether a write succeeded.
    public static final int NO_PEER = 3;

    /// A bug in the command, or in the peer that it asked. `EX_SOFTWARE` of sysexits.h.
    public static final int BUG = 70;

    private ExitCode() {}
}

package io.epmesh.chaos.hosts;

import java.nio.file.Path;
import java.util.List;

/// Starts processes inside a test host's namespaces.
public interface Entry {
    /// The command line that runs a command on the host.
    List<String> command(List<String> command);

    /// The process of the command itself: `launcher`, or its child if [#command] uses a wrapper
    /// that forks.
    ProcessHandle inside(Process launcher);

    /// The file of the host's network namespace. It changes with each start of the host, and is
    /// missing while the host is off.
    Path network();
}

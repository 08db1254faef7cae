package io.epmesh.chaos.applications;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.manual.Recipe;
import java.util.Optional;

/// A row of the table in `applications.md`: a program that runs as a cluster on `h1` and `h2`,
/// configured as the manual describes. Each instance tests one table cell, and so one
/// [DirectedLink].
interface Application {
    String PAGE = "docs/applications.md";
    String CLIENT_PAGE = "docs/erlang-client.md";

    /// Installs and configures the application on a host. Skips the calling test if this machine
    /// lacks the application.
    void install(Host host) throws Exception;

    /// Starts the application, and waits until it has booted.
    void start(Host host) throws Exception;

    /// Joins the node of `h2` to that of `h1` unless they find each other, and checks the cluster
    /// with the application's own tools.
    void checkCluster(Host host) throws Exception;

    /// Stops the application with its release script.
    ///
    /// @return false if there is no such script, so that the application keeps running
    default boolean stop(Host host) throws Exception {
        return false;
    }

    /// The full name of the application's node on a host.
    String node(Host host);

    /// The section of the manual, if any, that runs the application with the peer as a plain epmd
    /// replacement. The test for that mode calls [#install] and then runs only this section.
    default Optional<Recipe> asEpmd() throws Exception {
        return Optional.empty();
    }
}

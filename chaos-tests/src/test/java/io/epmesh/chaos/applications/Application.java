package io.epmesh.chaos.applications;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.manual.Recipe;
import java.util.Optional;

/// A row of the table in `applications.md`: a program that runs as a cluster on `h1` and `h2`, set
/// up with the manual's lines. An instance serves one cell, so it has one [Way].
interface Application {
    String PAGE = "docs/applications.md";
    String CLIENT_PAGE = "docs/erlang-client.md";

    /// Installs and configures it on a host, or skips the calling test if the machine lacks it.
    void install(Host host) throws Exception;

    /// Starts it, and waits until it has booted.
    void start(Host host) throws Exception;

    /// Joins the node of `h2` to that of `h1` unless they find each other, and checks the cluster
    /// with the application's own tools.
    void checkCluster(Host host) throws Exception;

    /// Stops it with the script of its release.
    ///
    /// @return false if it is no release, and keeps running
    default boolean stop(Host host) throws Exception {
        return false;
    }

    /// The full name of its node.
    String node(Host host);

    /// The section of the page that runs it as with epmd, if there is one. That cell follows the
    /// section to the letter, after [#install].
    default Optional<Recipe> asEpmd() throws Exception {
        return Optional.empty();
    }
}

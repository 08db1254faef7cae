package io.epmesh.chaos.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The CouchDB of conda-forge, as `bin/verify --long` fetches it.
public final class CouchDb {
    private static final Path FETCHED = Peer.ROOT.resolve("target/otp/couchdb");

    private CouchDb() {}

    /// Skips the calling test if CouchDB has not been fetched.
    public static void assumeInstalled() {
        assumeTrue(
                Files.exists(FETCHED.resolve("fetched")),
                "CouchDB: fetched by bin/verify --long, with micromamba");
    }

    /// Installs CouchDB in a host's directory, from which it reads `vm.args`.
    public static void install(Host host) throws IOException {
        Files.writeString(
                host.directory().resolve("local.ini"),
                """
                [couchdb]
                database_dir = %1$s/couchdb
                view_index_dir = %1$s/couchdb
                [admins]
                admin = secret
                """
                        .formatted(host.directory()));
        String script =
                """
                #!/bin/sh
                export COUCHDB_ARGS_FILE="$HOME/vm.args"
                export COUCHDB_INI_FILES="%1$s/etc/default.ini $HOME/local.ini"
                exec '%1$s/bin/couchdb' "$@"
                """
                        .formatted(FETCHED.resolve("lib/couchdb"));
        Workplace.of(host).install("couchdb", script);
    }
}

package io.epmesh.chaos.hosts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;

/// The smallest release that rebar3 builds. It is called `db`, and does not contain epmesh.
public final class Rebar3Release {
    private static final String BUILD =
            """
            mkdir -p src
            echo '{application, db, [{vsn, "1"}, {applications, [kernel, stdlib]}]}.' >src/db.app.src
            echo '{relx, [{release, {db, "1"}, [db]}, {include_erts, false}]}.' >rebar.config
            HOME=$PWD rebar3 release
            """;

    private Rebar3Release() {}

    /// Returns the release's script, which reads its flags from the file in `VMARGS_PATH`. Skips
    /// the calling test if rebar3 is not installed.
    public static Path script() {
        assumeTrue(
                Commands.run("sh", "-c", "command -v rebar3").exit() == 0,
                "rebar3 is not installed");
        return Compiled.once("rebar3-release", BUILD).resolve("_build/default/rel/db/bin/db");
    }
}

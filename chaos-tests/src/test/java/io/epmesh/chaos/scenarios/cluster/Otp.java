package io.epmesh.chaos.scenarios.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Peer;
import java.nio.file.Files;
import java.nio.file.Path;

/// The releases of Erlang that the nodes of these tests run.
enum Otp {
    INSTALLED,
    NEWEST;

    /// The program `erl`. Skips the calling test if it is missing.
    String erl() {
        if (this == INSTALLED) {
            return "erl";
        }
        Path erl = Peer.ROOT.resolve("target/otp/newest/bin/erl");
        assumeTrue(Files.exists(erl), "the newest OTP: fetched by bin/verify --all");
        return erl.toString();
    }
}

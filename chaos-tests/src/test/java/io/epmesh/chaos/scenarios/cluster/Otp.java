package io.epmesh.chaos.scenarios.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.hosts.Peer;

/// The releases of Erlang that the nodes of these tests run.
enum Otp {
    INSTALLED,
    NEWEST;

    /// The program `erl`. Skips the calling test unless the long tests run.
    String erl() {
        if (this == INSTALLED) {
            return "erl";
        }
        assumeTrue(
                LongRun.IS_ON || Boolean.getBoolean("epmesh.timing"),
                "the newest OTP: run by bin/verify --long");
        return Peer.ROOT.resolve("target/otp/newest/bin/erl").toString();
    }
}

package io.epmesh.epmd;

import io.epmesh.epmd.admission.Access;
import io.epmesh.epmd.admission.EpmdLimits;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/// Builds the settings of a test's server.
public record Settings(EpmdSettings value) {
    /// The policy of OTP's epmd: any host may look up names, and only this host may register.
    public static final Access AS_EPMD =
            new Access() {
                @Override
                public boolean allows(Access.AccessOperation operation, InetAddress remote) {
                    return operation == Access.AccessOperation.ASK;
                }

                @Override
                public void refused(Access.AccessOperation operation, InetAddress remote) {}
            };

    /// Port 4369 on all addresses, with the access rules of epmd and the default limits.
    public static final Settings DEFAULTS =
            new Settings(
                    new EpmdSettings(
                            4369, List.of(), false, AS_EPMD, Duration.ZERO, EpmdLimits.DEFAULTS));

    public Settings withPort(int port) {
        return new Settings(
                new EpmdSettings(
                        port,
                        value.addresses(),
                        value.relaxedCommandCheck(),
                        value.access(),
                        value.replyDelay(),
                        value.limits()));
    }

    public Settings withAddresses(List<InetAddress> addresses) {
        return new Settings(
                new EpmdSettings(
                        value.port(),
                        addresses,
                        value.relaxedCommandCheck(),
                        value.access(),
                        value.replyDelay(),
                        value.limits()));
    }

    public Settings relaxed() {
        return new Settings(
                new EpmdSettings(
                        value.port(),
                        value.addresses(),
                        true,
                        value.access(),
                        value.replyDelay(),
                        value.limits()));
    }

    public Settings withAccess(Access access) {
        return new Settings(
                new EpmdSettings(
                        value.port(),
                        value.addresses(),
                        value.relaxedCommandCheck(),
                        access,
                        value.replyDelay(),
                        value.limits()));
    }

    public Settings withReplyDelay(Duration delay) {
        return new Settings(
                new EpmdSettings(
                        value.port(),
                        value.addresses(),
                        value.relaxedCommandCheck(),
                        value.access(),
                        delay,
                        value.limits()));
    }

    public Settings withLimits(EpmdLimits limits) {
        return new Settings(
                new EpmdSettings(
                        value.port(),
                        value.addresses(),
                        value.relaxedCommandCheck(),
                        value.access(),
                        value.replyDelay(),
                        limits));
    }

    public static EpmdLimits registrations(int max, int perSource) {
        EpmdLimits usual = EpmdLimits.DEFAULTS;
        return new EpmdLimits(
                usual.packetTimeout(),
                usual.requestDeadline(),
                Duration.ZERO,
                max,
                perSource,
                usual.unidentified(),
                usual.unidentifiedPerSource());
    }

    public static EpmdLimits unidentified(int maxTotal, int perSource) {
        EpmdLimits usual = EpmdLimits.DEFAULTS;
        return new EpmdLimits(
                usual.packetTimeout(),
                usual.requestDeadline(),
                usual.takenNameGrace(),
                usual.registrations(),
                usual.registrationsPerSource(),
                maxTotal,
                perSource);
    }
}

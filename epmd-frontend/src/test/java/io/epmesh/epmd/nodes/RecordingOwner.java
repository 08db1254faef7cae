package io.epmesh.epmd.nodes;

import io.epmesh.epmd.protocol.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A fake [RegistrationHolder] that records its grants and refusals.
public final class RecordingOwner implements RegistrationHolder {
    public final List<Registration> granted = new ArrayList<>();
    public final List<String> refusals = new ArrayList<>();
    public Optional<String> secret = Optional.empty();
    Optional<String> host = Optional.empty();
    public Optional<String> resume = Optional.empty();
    public OptionalLong creation = OptionalLong.empty();

    /// Whether its client has closed the connection, even if that has not been read yet.
    public boolean hungUp;

    /// The value that `connection()` returns.
    public Optional<RegistrationHolder.Connection> connection = Optional.empty();

    /// Run by `stopped()`. The default fails the test.
    public Runnable atEnd =
            () -> {
                throw new AssertionError("stopped unexpectedly");
            };

    public RecordingOwner() {}

    @Override
    public void granted(Registration registration) {
        granted.add(registration);
    }

    @Override
    public void refused(Refusal reason) {
        refusals.add(reason.toString());
    }

    @Override
    public Optional<String> host() {
        return host;
    }

    @Override
    public Optional<String> resume() {
        return resume;
    }

    @Override
    public OptionalLong creation() {
        return creation;
    }

    @Override
    public void stopped() {
        atEnd.run();
    }

    @Override
    public Optional<RegistrationHolder.Connection> connection() {
        return connection;
    }

    @Override
    public boolean hasHungUp() {
        return hungUp;
    }

    @Override
    public Optional<String> secret() {
        return secret;
    }
}

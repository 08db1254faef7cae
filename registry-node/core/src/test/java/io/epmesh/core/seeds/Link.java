package io.epmesh.core.seeds;

import io.epmesh.epmd.nodes.Claim;
import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import java.util.Optional;
import java.util.OptionalLong;

/// A simulated node's connection to its peer.
final class Link implements RegistrationHolder {
    final Life life;
    final long openedAt;
    private final long ownCreation;
    private final Runnable onEnd;
    boolean isGranted;

    Link(Life life, long openedAt, Runnable onEnd) {
        this.life = life;
        this.openedAt = openedAt;
        this.ownCreation = life.creation;
        this.onEnd = onEnd;
    }

    Claim claim() {
        return new Claim(
                new Alive2(life.name, PortInfo.ofErlangNode(life.place.getPort())),
                life.place.getAddress(),
                life.isInOtherNamespace(),
                this);
    }

    @Override
    public void granted(Registration registration) {
        isGranted = true;
        if (life.creation == 0) {
            life.creation = registration.creation();
        }
    }

    @Override
    public void refused(Refusal reason) {
        stopped();
    }

    @Override
    public void stopped() {
        if (!hasHungUp()) {
            onEnd.run();
        }
    }

    @Override
    public boolean hasHungUp() {
        return !equals(life.link);
    }

    @Override
    public Optional<String> host() {
        return life.hasClient ? Optional.of("h") : Optional.empty();
    }

    @Override
    public Optional<String> secret() {
        return host().map(_ -> "secret");
    }

    @Override
    public OptionalLong creation() {
        return life.hasClient && ownCreation != 0
                ? OptionalLong.of(ownCreation)
                : OptionalLong.empty();
    }

    @Override
    public String toString() {
        return life.toString();
    }
}

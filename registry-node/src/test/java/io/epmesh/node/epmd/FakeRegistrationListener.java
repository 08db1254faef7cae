package io.epmesh.node.epmd;

import io.epmesh.epmd.protocol.Registration;
import io.epmesh.node.local.RegistrationListener;
import java.util.ArrayList;
import java.util.List;

/// Records `+NAME` for each registration, and `-NAME` for each end.
final class FakeRegistrationListener implements RegistrationListener {
    final List<String> calls = new ArrayList<>();

    @Override
    public void registered(Registration registration) {
        calls.add("+" + registration.name().value());
    }

    @Override
    public void unregistered(Registration registration) {
        calls.add("-" + registration.name().value());
    }
}

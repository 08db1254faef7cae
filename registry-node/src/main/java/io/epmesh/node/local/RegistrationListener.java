package io.epmesh.node.local;

import io.epmesh.epmd.protocol.Registration;

/// Notified of the registrations that this host's EPMD server has accepted, on its event loop.
public interface RegistrationListener {
    void registered(Registration registration);

    void unregistered(Registration registration);
}

package io.epmesh.core.session;

import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.requests.Registrar;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Grants free names, with creations 101, 102 and so on. Claims on a taken name wait until it is
/// free.
final class FakeRegistrar implements Registrar {
    /// Whether clients may register.
    boolean allowed = true;

    /// What happened, as text.
    final List<String> events = new ArrayList<>();

    private final Map<NodeName, RegistrationHolder> owners = new HashMap<>();
    private final Map<NodeName, Waiting> waiting = new HashMap<>();
    private long lastId;

    private record Waiting(Alive2 request, InetAddress source, RegistrationHolder owner) {}

    @Override
    public boolean mayRegister() {
        return allowed;
    }

    @Override
    public void claim(Alive2 request, RegistrationHolder owner) {
        if (allowed) {
            claim(request, InetAddress.getLoopbackAddress(), owner);
        } else {
            owner.refused(Refusal.NOT_ALLOWED);
        }
    }

    private void claim(Alive2 request, InetAddress source, RegistrationHolder owner) {
        NodeName name = request.name();
        if (owners.containsKey(name)) {
            waiting.put(name, new Waiting(request, source, owner));
            if (owner.resume().equals(owners.get(name).secret())) {
                owners.get(name).stopped();
            }
            return;
        }
        owners.put(name, owner);
        events.add("registered " + name + " " + request.info().port());
        owner.granted(
                new Registration(
                        ++lastId,
                        name,
                        request.info(),
                        100 + lastId,
                        Instant.EPOCH,
                        source,
                        owner.host(),
                        owner.creation(),
                        owner.takesStreams()));
    }

    @Override
    public void release(NodeName name, RegistrationHolder owner) {
        if (!owner.equals(owners.get(name))) {
            waiting.remove(name);
            events.add("withdrawn " + name);
            return;
        }
        owners.remove(name);
        events.add("released " + name);
        Waiting next = waiting.remove(name);
        if (next != null) {
            claim(next.request(), next.source(), next.owner());
        }
    }

    RegistrationHolder owner(String name) {
        RegistrationHolder owner = owners.get(new NodeName(name));
        if (owner == null) {
            throw new AssertionError("nobody has " + name);
        }
        return owner;
    }

    RegistrationHolder waiting(String name) {
        Waiting next = waiting.get(new NodeName(name));
        if (next == null) {
            throw new AssertionError("nobody waits for " + name);
        }
        return next.owner();
    }

    @Override
    public NodeName nameFor(NodeName name, String host) {
        return name;
    }
}

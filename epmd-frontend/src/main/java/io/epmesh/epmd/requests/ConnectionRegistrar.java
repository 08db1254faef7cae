package io.epmesh.epmd.requests;

import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.Refusal;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.registry.Registry;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// The [Registrar] for a connection that an [Extension] has taken over.
record ConnectionRegistrar(Channel channel, Admission admission, Registry registry)
        implements Registrar {
    @Override
    public boolean mayRegister() {
        return admission.wouldRegister(channel);
    }

    @Override
    public NodeName nameFor(NodeName name, String host) {
        return registry.nameFor(name, host, source());
    }

    @Override
    public void claim(Alive2 request, RegistrationHolder owner) {
        if (admission.mayRegister(channel)) {
            registry.claim(request, source(), owner);
        } else {
            owner.refused(Refusal.NOT_ALLOWED);
        }
    }

    @Override
    public void release(NodeName name, RegistrationHolder owner) {
        registry.handle(new NodeEvent.Left(name, owner));
    }

    private InetAddress source() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }
}

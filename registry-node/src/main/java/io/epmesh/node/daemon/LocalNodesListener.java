package io.epmesh.node.daemon;

import io.epmesh.epmd.protocol.Registration;
import io.epmesh.node.adoption.RestartRecovery;
import io.epmesh.node.epmd.PortWarning;
import io.epmesh.node.local.LocalNodes;
import io.epmesh.node.local.NameLearner;
import io.epmesh.node.local.NodeInspection;
import io.epmesh.node.mesh.Replication;

/// Forwards changes of this host's nodes to gossip, adoption and the learning of names and
/// addresses.
record LocalNodesListener(
        Replication replication,
        NameLearner learner,
        NodeInspection inspection,
        PortWarning ports,
        RestartRecovery adoption)
        implements LocalNodes.Listener {
    @Override
    public void changed() {
        replication.ownChanged();
    }

    @Override
    public void appeared(Registration registration) {
        inspection.request(registration);
        ports.appeared(registration);
    }

    @Override
    public void unidentified(Registration registration) {
        learner.learn(registration);
    }

    @Override
    public void identified() {
        adoption.nodeIdentified();
    }
}

package io.epmesh.epmd.client;

import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.util.List;

/// The result of an [EpmdClient] request. Each request has its own sealed set of results.
public sealed interface EpmdResult {
    /// Answers to NAMES_REQ.
    sealed interface OfNames extends EpmdResult {}

    /// Answers to PORT_PLEASE2_REQ.
    sealed interface OfLookup extends EpmdResult {}

    /// Answers to ALIVE2_REQ.
    sealed interface OfAlive extends EpmdResult {}

    /// Answers to KILL_REQ.
    sealed interface OfKill extends EpmdResult {}

    /// No valid reply came within the timeout. It is not known whether an ALIVE2 or KILL took
    /// effect, unless the connection was refused.
    ///
    /// @param reason a human-readable description of the failure
    record Unavailable(String reason) implements OfNames, OfLookup, OfAlive, OfKill {}

    /// The server closed the connection without a reply: it does not allow us this request.
    record Ignored() implements OfNames, OfLookup, OfAlive, OfKill {}

    /// The host's names.
    ///
    /// @param epmdPort the port that the server says it has
    /// @param names in the server's order
    record Listed(int epmdPort, List<NamedPort> names) implements OfNames {
        public Listed {
            names = List.copyOf(names);
        }
    }

    /// The name is known.
    ///
    /// @param name as the server spells it
    /// @param info port, type, versions and Extra
    record Found(NodeName name, PortInfo info) implements OfLookup {}

    /// The name is not known.
    record NotFound() implements OfLookup {}

    /// The name is registered until the connection is closed.
    ///
    /// @param connection to be closed by the caller
    record Registered(AliveConnection connection) implements OfAlive {}

    /// The name was refused, usually because it is taken.
    record Refused() implements OfAlive {}

    /// The server exits.
    record Killed() implements OfKill {}

    /// The server keeps running, since nodes are registered.
    record LivingNodes() implements OfKill {}
}

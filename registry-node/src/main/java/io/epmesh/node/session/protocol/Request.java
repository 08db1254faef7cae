package io.epmesh.node.session.protocol;

import io.epmesh.names.FullName;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameVersion;
import io.epmesh.node.report.ConfigurationProblem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A client's request, decoded but not yet checked.
public sealed interface Request {
    record Names(Scope scope, Optional<String> glob) implements Request {}

    /// A request that looks up one node.
    sealed interface ForNode extends Request {
        String node();
    }

    record Lookup(String node) implements ForNode {}

    /// Asks whether a running peer has reserved a full name. A peer does so for an unlisted node
    /// that may still run, but has not answered its probes.
    record Reservation(String node) implements Request {}

    /// Asks whether a node's mapping leads to the client, as it does through a forwarded port.
    ///
    /// @param creation that of the client's node, which tells it from another node of its name
    record CheckMapping(String node, long creation) implements Request {}

    record Peers() implements Request {}

    record Mappings() implements Request {}

    /// Adds a mapping. With `override` it is sent as a separate message type, so that older peers
    /// refuse it instead of ignoring the flag.
    ///
    /// @param address what the host resolved to; empty: the peer resolves it
    /// @param target where the mapping leads; present only with an address
    record AddMapping(
            String node,
            Optional<String> host,
            int port,
            boolean override,
            Optional<String> address,
            Optional<MappingTarget> target)
            implements Request {
        public AddMapping(String node, Optional<String> host, int port) {
            this(node, host, port, false, Optional.empty(), Optional.empty());
        }

        public MappingRequest checked() {
            return new MappingRequest(FullName.parse(node), host, address, port, override, target);
        }
    }

    record RemoveMapping(String node) implements Request {}

    /// Adds a mapping that a node has had since `made`, unless the mesh has a later one.
    record AddLate(String node, Optional<String> host, int port, Instant made) implements Request {
        public MappingRequest checked() {
            return new AddMapping(node, host, port).checked();
        }
    }

    /// Removes a mapping, unless it was added after `made`.
    record RemoveLate(String node, Instant made) implements Request {}

    record GetStatus() implements Request {}

    /// Asks whether the peer has joined, and whether its hosts file is complete.
    ///
    /// @param host the host to check in the hosts file; empty: the hosts of all peers
    record GetReadiness(Optional<String> host) implements Request {}

    record Forget(String peer) implements Request {}

    record Leave() implements Request {}

    record ShowConfig() implements Request {}

    record Ping() implements Request {}

    /// Asks for all matching names, and then for their changes.
    ///
    /// @param glob which names; empty: all
    /// @param since the version that the client got from an earlier watch of the same names
    record Watch(Optional<String> glob, Optional<NameVersion> since) implements Request {}

    /// Asks for events.
    ///
    /// @param since the last one that the client knows; empty: all that are kept
    /// @param follow whether to continue with new ones, as a watch does
    record Events(Optional<EventId> since, boolean follow) implements Request {}

    /// Ends a watch.
    ///
    /// @param watch number of the request that began it
    record Unwatch(long watch) implements Request {}

    /// Registers the client as a node of this host while its session lasts. The registrar decides
    /// who may.
    ///
    /// @param node full name, or short name if the node does not know its host part
    /// @param port 0..65535
    /// @param nodeType EPMD's NodeType
    /// @param protocol EPMD's versions and protocol
    /// @param creation the node's previous one, if any
    /// @param resume secret of the registration that this one continues
    /// @param streams where the node accepts streams, at the address of its session
    record Register(
            String node,
            int port,
            int nodeType,
            NodeEntry.Protocol protocol,
            Optional<Long> creation,
            Optional<String> resume,
            Optional<Streams> streams)
            implements Request {
        public record Streams(int port, String ticket) {}
    }

    /// What a client says about its own node.
    sealed interface Report extends Request {}

    /// Tells a peer that is shutting down, at its request, whether the client's node is stopping
    /// too.
    record Stopping(boolean isStopping) implements Report {}

    /// Reports the configuration problems that keep the node from connecting. Replaces the
    /// session's previous report.
    record ConfigurationProblems(List<ConfigurationProblem> all) implements Report {}

    /// A request that makes or ends rules.
    sealed interface ForRules extends Request {}

    /// Two groups of nodes, as patterns.
    record Sides(List<String> left, List<String> right) {}

    /// Cuts the cables between two groups.
    ///
    /// @param lastsMillis empty: forever
    record Cut(Sides sides, boolean oneWay, Treatment treatment, Optional<Long> lastsMillis)
            implements ForRules {
        /// What happens to a cut cable.
        public enum Treatment {
            STALL,
            RESET
        }
    }

    /// Opens the cables between two groups.
    ///
    /// @param sides empty: all cables that are cut or slowed
    record Fix(Optional<Sides> sides) implements ForRules {}

    /// Ends one rule.
    record FixRule(String rule) implements ForRules {}

    /// Cuts the cables between nodes that share no group.
    ///
    /// @param lastsMillis empty: forever
    record Partition(
            List<List<String>> groups,
            boolean oneWay,
            Cut.Treatment treatment,
            Optional<Long> lastsMillis)
            implements ForRules {}

    /// Slows the cables between two groups.
    ///
    /// @param lastsMillis empty: forever
    record Slow(
            Sides sides,
            boolean oneWay,
            long latencyMillis,
            long jitterMillis,
            Optional<Long> lastsMillis)
            implements ForRules {}

    /// Asks for the cables of the mesh, and the cuts in force.
    record Cables() implements Request {}

    /// Asks where to connect to reach a node.
    ///
    /// @param node a full name, or a short name of this host
    /// @param family of the addresses that the client can use
    record Route(String node, Family family) implements ForNode {}

    /// Turns the session's connection into a cable to a node.
    ///
    /// @param node a full name, or a short name of this host
    /// @param ticket of the client's own stream port, to prove that it runs on this host
    record Connect(String node, Mode mode, Optional<String> ticket) implements ForNode {
        public enum Mode {
            PLAIN,
            OPEN_STREAM,
            RESUME_STREAM,
            /// Opens no cable, and only asks whether a reset rule has ended the client's paused
            /// stream (resumable connection).
            ASK_RULES
        }
    }

    enum Family {
        IPV4,
        IPV6
    }

    /// Whether only clients on the peer's host may send this request.
    default boolean isLocalOnly() {
        return switch (this) {
            case AddMapping _,
                    RemoveMapping _,
                    AddLate _,
                    RemoveLate _,
                    Forget _,
                    Leave _,
                    ShowConfig _,
                    ForRules _ ->
                    true;
            case Names _,
                    Lookup _,
                    Peers _,
                    Mappings _,
                    GetStatus _,
                    GetReadiness _,
                    Reservation _,
                    CheckMapping _,
                    Ping _,
                    Report _,
                    Watch _,
                    Events _,
                    Unwatch _,
                    Cables _,
                    Route _,
                    Connect _,
                    Register _ ->
                    false;
        };
    }

    /// Whether the answer depends on other peers' writes, so that the peer must catch up with them
    /// first.
    default boolean needsMesh() {
        return switch (this) {
            case Names names -> names.scope() == Scope.MESH;
            case Mappings _,
                    AddMapping _,
                    RemoveMapping _,
                    AddLate _,
                    RemoveLate _,
                    Cables _,
                    ForRules _ ->
                    true;
            case ForNode _,
                    Peers _,
                    GetStatus _,
                    GetReadiness _,
                    Forget _,
                    Leave _,
                    ShowConfig _,
                    Reservation _,
                    CheckMapping _,
                    Ping _,
                    Report _,
                    Watch _,
                    Events _,
                    Unwatch _,
                    Register _ ->
                    false;
        };
    }

    /// Whether it changes the mesh. If the answer is lost, its outcome is unknown.
    default boolean isWrite() {
        return switch (this) {
            case AddMapping _,
                    RemoveMapping _,
                    AddLate _,
                    RemoveLate _,
                    Forget _,
                    Leave _,
                    ForRules _ ->
                    true;
            case Names _,
                    Lookup _,
                    Peers _,
                    Mappings _,
                    GetStatus _,
                    GetReadiness _,
                    ShowConfig _,
                    Reservation _,
                    CheckMapping _,
                    Ping _,
                    Report _,
                    Watch _,
                    Events _,
                    Unwatch _,
                    Register _,
                    Cables _,
                    Route _,
                    Connect _ ->
                    false;
        };
    }
}

package io.epmesh.api.session;

import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.names.ClusterState;
import io.epmesh.names.NodeEntry;
import java.util.List;
import java.util.Optional;

/// The requests that an Erlang node makes about itself.
public final class NodeCalls {
    private static final Codec<List<ConfigurationProblem>> PROBLEM_LIST =
            new Codec<>(
                    (out, all) -> out.list(all, EntryCodec::configurationProblem),
                    in -> in.list("mistakes", EntryCodec::configurationProblem));

    /// Registers the client as a node of this host while its session lasts. The registrar decides
    /// who may.
    public static final Call<Register, Registered> REGISTER =
            Call.of(40, Rights.READER, Register.CODEC, Registered.CODEC);

    /// Tells a peer that is shutting down, at its request, whether the node is stopping too.
    public static final Call<Boolean, Nothing> STOPPING =
            Call.of(41, Rights.READER, Codec.bool("stopping"), Codec.EMPTY);

    /// Reports the configuration problems that keep the node from connecting. Replaces the
    /// session's previous report.
    public static final Call<List<ConfigurationProblem>, Nothing> PROBLEMS =
            Call.of(42, Rights.READER, PROBLEM_LIST, Codec.EMPTY);

    /// Reports how the node stands in its cluster. Sent before [#REGISTER], it also applies to that
    /// registration from its first moment.
    public static final Call<Report, Nothing> CLUSTER =
            Call.of(43, Rights.READER, Report.CODEC, Codec.EMPTY);

    /// The request of [#CLUSTER].
    ///
    /// @param node the full name; needed only if the session holds no registration
    /// @param state empty to withdraw the last report
    public record Report(String node, Optional<ClusterState> state) {
        static final Codec<Report> CODEC =
                new Codec<>(
                        (out, it) -> out.string(it.node).optional(it.state, ClusterState::write),
                        in ->
                                new Report(
                                        in.string("node"),
                                        in.optional("state", ClusterState::read)));
    }

    /// The node to register.
    ///
    /// @param node full name, or short name if the node does not know its host part
    /// @param port 0..65535
    /// @param nodeType EPMD's NodeType
    /// @param protocol EPMD's versions and protocol
    /// @param creation the node's previous one, if any
    /// @param resume secret of the registration that this one continues
    /// @param streams where the node accepts streams, at the address of its session
    public record Register(
            String node,
            int port,
            int nodeType,
            NodeEntry.Protocol protocol,
            Optional<Long> creation,
            Optional<String> resume,
            Optional<Streams> streams) {
        static final Codec<Register> CODEC =
                new Codec<>((out, it) -> it.write(out), Register::read);

        private void write(FieldWriter out) {
            out.string(node)
                    .u16(port)
                    .u8(nodeType)
                    .u16(protocol.highestVersion())
                    .u16(protocol.lowestVersion())
                    .u8(protocol.protocol())
                    .optional(creation, FieldWriter::u32)
                    .optional(resume, FieldWriter::string);
            streams.ifPresent(it -> out.u16(it.port()).string(it.ticket()));
        }

        private static Register read(FieldReader in) {
            return new Register(
                    in.string("node"),
                    in.u16("port"),
                    in.u8("type"),
                    new NodeEntry.Protocol(
                            in.u16("highestVersion"), in.u16("lowestVersion"), in.u8("protocol")),
                    in.optional("creation", it -> it.u32("creation")),
                    in.optional("resume", it -> it.string("resume")),
                    in.hasMore()
                            ? Optional.of(new Streams(in.u16("streamPort"), in.string("ticket")))
                            : Optional.empty());
        }
    }

    public record Streams(int port, String ticket) {}

    /// A granted registration.
    ///
    /// @param creation the node's creation, 0..2^32-1
    /// @param resume secret that lets another session resume the registration, 32 hexadecimal
    ///   digits
    public record Registered(long creation, String resume) {
        static final Codec<Registered> CODEC =
                new Codec<>(
                        (out, it) -> out.u32(it.creation).string(it.resume),
                        in -> new Registered(in.u32("creation"), in.string("resume")));
    }

    private NodeCalls() {}
}

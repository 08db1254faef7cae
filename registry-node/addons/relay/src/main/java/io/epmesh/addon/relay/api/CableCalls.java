package io.epmesh.addon.relay.api;

import io.epmesh.api.session.Call;
import io.epmesh.api.session.Codec;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.Part;
import io.epmesh.api.session.Rights;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import java.util.List;
import java.util.Optional;

/// The requests that list cables and lead a client to a node. A `node` is a full name, or a short
/// name of the peer's host.
public final class CableCalls {
    private static final List<Family> FAMILIES = List.of(Family.IPV4, Family.IPV6);
    private static final List<Mode> MODES =
            List.of(Mode.PLAIN, Mode.OPEN_STREAM, Mode.RESUME_STREAM, Mode.ASK_RULES);
    private static final List<Connected> OUTCOMES =
            List.of(Connected.PLAIN, Connected.STREAM, Connected.ENDED, Connected.LATER);
    private static final Codec<CableRow> ROW = new Codec<>(CableCodec::row, CableCodec::row);
    private static final Codec<Endpoint> ENDPOINT =
            new Codec<>(CableCalls::endpoint, CableCalls::endpoint);

    /// No outcome means `PLAIN`, so a reader gets the empty value for both.
    private static final Codec<Optional<Connected>> OUTCOME =
            new Codec<>(
                    (out, outcome) -> outcome.ifPresent(it -> out.choice(it, OUTCOMES)),
                    in ->
                            Optional.of(
                                            in.hasMore()
                                                    ? in.choice("outcome", OUTCOMES)
                                                    : Connected.PLAIN)
                                    .filter(it -> it != Connected.PLAIN));

    /// Asks for the cables of the mesh, and the rules in force.
    public static final Call<Nothing, Part<CableRow>> LIST =
            Call.of(51, Rights.READER, Codec.EMPTY, ROW.parts("rows")).afterBarrier();

    /// Asks where to connect. The answer is empty if no such node exists or is reachable.
    public static final Call<Route, Optional<Endpoint>> ROUTE =
            Call.of(52, Rights.READER, Route.CODEC, ENDPOINT.optional("route"));

    /// Turns the session's connection into a cable to a node.
    public static final Call<Connect, Optional<Connected>> CONNECT =
            Call.of(53, Rights.READER, Connect.CODEC, OUTCOME);

    /// Opens a listener of the relay that leads to a node, and admits only the container that asks.
    /// The answer is empty if there is none; [#CONNECT] may still work then.
    public static final Call<Listen, Optional<Endpoint>> LISTEN =
            Call.of(57, Rights.READER, Listen.CODEC, ENDPOINT.optional("listener"));

    /// The node to reach, and the full name of the node that will connect, or an empty string. A
    /// session may be older than its node's name, so the hello does not always have that.
    public record Listen(String node, String source) {
        static final Codec<Listen> CODEC =
                new Codec<>(
                        (out, it) -> out.string(it.node).string(it.source),
                        in -> new Listen(in.string("node"), in.string("source")));
    }

    public enum Family {
        IPV4,
        IPV6
    }

    /// The node to reach, and the family of the addresses that the client can use.
    public record Route(String node, Family family) {
        static final Codec<Route> CODEC =
                new Codec<>(
                        (out, it) -> out.string(it.node).choice(it.family, FAMILIES),
                        in -> new Route(in.string("node"), in.choice("family", FAMILIES)));
    }

    public enum Mode {
        PLAIN,
        OPEN_STREAM,
        RESUME_STREAM,
        /// Opens no cable, and only asks whether a reset rule has ended the client's paused stream
        /// (resumable connection).
        ASK_RULES
    }

    /// The cable to make.
    ///
    /// @param ticket of the client's own stream port, to prove that it runs on this host
    public record Connect(String node, Mode mode, Optional<String> ticket) {
        static final Codec<Connect> CODEC = new Codec<>((out, it) -> it.write(out), Connect::read);

        private void write(FieldWriter out) {
            out.string(node);
            if (mode != Mode.PLAIN) {
                out.choice(mode, MODES);
                ticket.ifPresent(out::string);
            }
        }

        private static Connect read(FieldReader in) {
            return new Connect(
                    in.string("node"),
                    in.hasMore() ? in.choice("mode", MODES) : Mode.PLAIN,
                    in.hasMore() ? Optional.of(in.string("ticket")) : Optional.empty());
        }
    }

    /// The outcome of a request to open or resume a stream.
    public enum Connected {
        /// The connection is now an ordinary cable, which cannot be resumed.
        PLAIN,
        STREAM,
        /// The stream must not be resumed.
        ENDED,
        /// No cable was made, but the stream has not ended, and the client may try again.
        LATER
    }

    private CableCalls() {}

    private static void endpoint(FieldWriter out, Endpoint endpoint) {
        out.string(endpoint.address())
                .u16(endpoint.port())
                .bool(endpoint.takesStreams())
                .choice(endpoint.outage(), List.of(Endpoint.Outage.values()));
    }

    private static Endpoint endpoint(FieldReader in) {
        return new Endpoint(
                in.string("address"),
                in.u16("port"),
                in.bool("streams"),
                in.choice("outage", List.of(Endpoint.Outage.values())));
    }
}

package io.epmesh.node.session.protocol;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.node.report.Endpoint;
import io.epmesh.node.report.Staleness;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Codec for hello, welcome, requests and answers; the authority for
/// `docs/internals/mesh-protocol.md`, with [EntryCodec] and [CableCodec] for the entries inside.
///
/// The first frame of a session has the format of an EPMD request:
///
/// ```
/// +--------+----+-----------------------------------------------------------+
/// | len:16 | 77 | min:16 max:16 node:string token:string features:32        |
/// +--------+----+-----------------------------------------------------------+
/// ```
///
/// The others use [Frame].
public final class MeshCodec {
    /// Opcode of the hello, `M`.
    public static final int OPCODE = 77;

    /// The only protocol version.
    public static final int VERSION = 1;

    private static final List<Scope> SCOPES = List.of(Scope.MESH, Scope.LOCAL);

    private static final List<Request.Family> FAMILIES =
            List.of(Request.Family.IPV4, Request.Family.IPV6);

    private static final List<NameUpdate.Kind> KINDS =
            List.of(NameUpdate.Kind.CHANGES, NameUpdate.Kind.SNAPSHOT);

    private static final List<Request.Connect.Mode> MODES =
            List.of(
                    Request.Connect.Mode.PLAIN,
                    Request.Connect.Mode.OPEN_STREAM,
                    Request.Connect.Mode.RESUME_STREAM,
                    Request.Connect.Mode.ASK_RULES);
    private static final List<Answer.Connected> OUTCOMES =
            List.of(
                    Answer.Connected.PLAIN,
                    Answer.Connected.STREAM,
                    Answer.Connected.ENDED,
                    Answer.Connected.LATER);

    private MeshCodec() {}

    /// Encodes the first frame with its length.
    public static byte[] encodeHello(SessionHello hello) {
        byte[] body =
                new FieldWriter()
                        .u8(OPCODE)
                        .u16(hello.minVersion())
                        .u16(hello.maxVersion())
                        .string(hello.node())
                        .string(hello.token())
                        .u32(hello.features())
                        .toArray();
        return ByteBuffer.allocate(2 + body.length).putShort((short) body.length).put(body).array();
    }

    /// Decodes the body of the first frame, opcode first.
    public static SessionHello decodeHello(ByteBuffer body) {
        FieldReader fields = new FieldReader(body);
        int opcode = fields.u8("opcode");
        if (opcode != OPCODE) {
            throw new MalformedException("opcode: %d (expected: %d)".formatted(opcode, OPCODE));
        }
        return new SessionHello(
                fields.u16("min"),
                fields.u16("max"),
                fields.string("node"),
                fields.string("token"),
                fields.u32("features"));
    }

    public static Frame encodeWelcome(Welcome welcome) {
        return new Frame(
                MessageType.WELCOME,
                0,
                new FieldWriter()
                        .u16(welcome.version())
                        .string(welcome.peer())
                        .string(welcome.mesh())
                        .string(welcome.software())
                        .u32(welcome.features())
                        .toBuffer());
    }

    public static Welcome decodeWelcome(Frame frame) {
        FieldReader fields = fields(frame);
        return new Welcome(
                fields.u16("version"),
                fields.string("peer"),
                fields.string("mesh"),
                fields.string("software"),
                fields.u32("features"));
    }

    public static Frame encodeStopQuery() {
        return new Frame(MessageType.STOP_QUERY, 0, ByteBuffer.allocate(0));
    }

    /// Encodes the notice that this peer has left the mesh.
    public static Frame encodeLeft() {
        return new Frame(MessageType.LEFT, 0, ByteBuffer.allocate(0));
    }

    public static Frame encodeRequest(long number, Request request) {
        FieldWriter body = new FieldWriter();
        switch (request) {
            case Request.Names(Scope scope, Optional<String> glob) ->
                    body.choice(scope, SCOPES).optional(glob, FieldWriter::string);
            case Request.Lookup(String node) -> body.string(node);
            case Request.Reservation(String node) -> body.string(node);
            case Request.CheckMapping(String node, long creation) ->
                    body.string(node).u32(creation);
            case Request.AddMapping(
                            String node,
                            var host,
                            int port,
                            _,
                            var address,
                            var target) -> {
                body.string(node).optional(host, FieldWriter::string).u16(port);
                address.ifPresent(body::string);
                target.ifPresent(it -> it.write(body));
            }
            case Request.RemoveMapping(String node) -> body.string(node);
            case Request.AddLate(String node, var host, int port, var made) ->
                    body.string(node).optional(host, FieldWriter::string).u16(port).time(made);
            case Request.RemoveLate(String node, var made) -> body.string(node).time(made);
            case Request.GetReadiness(var host) -> body.optional(host, FieldWriter::string);
            case Request.Forget(String peer) -> body.string(peer);
            case Request.Watch(var glob, var since) ->
                    body.optional(glob, FieldWriter::string).optional(since, EntryCodec::version);
            case Request.Events(var since, boolean follow) ->
                    body.optional(since, EntryCodec::eventId).bool(follow);
            case Request.Unwatch(long watch) -> body.u32(watch);
            case Request.Route(String node, var family) ->
                    body.string(node).choice(family, FAMILIES);
            case Request.Connect(String node, var mode, var ticket) -> {
                body.string(node);
                if (mode != Request.Connect.Mode.PLAIN) {
                    body.choice(mode, MODES);
                    ticket.ifPresent(body::string);
                }
            }
            case Request.Register register -> {
                body.string(register.node())
                        .u16(register.port())
                        .u8(register.nodeType())
                        .u16(register.protocol().highestVersion())
                        .u16(register.protocol().lowestVersion())
                        .u8(register.protocol().protocol())
                        .optional(register.creation(), FieldWriter::u32)
                        .optional(register.resume(), FieldWriter::string);
                register.streams().ifPresent(it -> body.u16(it.port()).string(it.ticket()));
            }
            case Request.Stopping(boolean isStopping) -> body.bool(isStopping);
            case Request.ConfigurationProblems(var all) ->
                    body.list(all, EntryCodec::configurationProblem);
            case Request.Cut cut -> CableCodec.cut(body, cut);
            case Request.Fix(var sides) -> body.optional(sides, CableCodec::sides);
            case Request.Slow slow -> CableCodec.slow(body, slow);
            case Request.Partition partition -> CableCodec.partition(body, partition);
            case Request.FixRule(String rule) -> body.string(rule);
            case Request.Peers _,
                    Request.Cables _,
                    Request.Mappings _,
                    Request.GetStatus _,
                    Request.Leave _,
                    Request.ShowConfig _,
                    Request.Ping _ -> {}
        }
        return new Frame(type(request), number, body.toBuffer());
    }

    /// Decodes a request; empty if the type is unknown.
    public static Optional<Request> decodeRequest(Frame frame) {
        FieldReader fields = fields(frame);
        return Optional.ofNullable(
                switch (frame.type()) {
                    case MessageType.NAMES ->
                            new Request.Names(
                                    fields.choice("scope", SCOPES),
                                    fields.optional("glob", f -> f.string("glob")));
                    case MessageType.LOOKUP -> new Request.Lookup(fields.string("node"));
                    case MessageType.RESERVATION -> new Request.Reservation(fields.string("node"));
                    case MessageType.CHECK_MAPPING ->
                            new Request.CheckMapping(fields.string("node"), fields.u32("creation"));
                    case MessageType.PEERS -> new Request.Peers();
                    case MessageType.MAPPINGS -> new Request.Mappings();
                    case MessageType.ADD_MAPPING, MessageType.OVERRIDE_MAPPING ->
                            new Request.AddMapping(
                                    fields.string("node"),
                                    fields.optional("host", f -> f.string("host")),
                                    fields.u16("port"),
                                    frame.type() == MessageType.OVERRIDE_MAPPING,
                                    fields.hasMore()
                                            ? Optional.of(fields.string("address"))
                                            : Optional.empty(),
                                    fields.hasMore()
                                            ? Optional.of(MappingTarget.read(fields))
                                            : Optional.empty());
                    case MessageType.REMOVE_MAPPING ->
                            new Request.RemoveMapping(fields.string("node"));
                    case MessageType.ADD_LATE ->
                            new Request.AddLate(
                                    fields.string("node"),
                                    fields.optional("host", f -> f.string("host")),
                                    fields.u16("port"),
                                    fields.time("made"));
                    case MessageType.REMOVE_LATE ->
                            new Request.RemoveLate(fields.string("node"), fields.time("made"));
                    case MessageType.STATUS -> new Request.GetStatus();
                    case MessageType.READINESS ->
                            new Request.GetReadiness(
                                    fields.optional("host", f -> f.string("host")));
                    case MessageType.FORGET -> new Request.Forget(fields.string("peer"));
                    case MessageType.LEAVE -> new Request.Leave();
                    case MessageType.CONFIG -> new Request.ShowConfig();
                    case MessageType.PING -> new Request.Ping();
                    case MessageType.WATCH ->
                            new Request.Watch(
                                    fields.optional("glob", f -> f.string("glob")),
                                    fields.optional("since", EntryCodec::version));
                    case MessageType.EVENTS ->
                            new Request.Events(
                                    fields.optional("since", EntryCodec::eventId),
                                    fields.bool("follow"));
                    case MessageType.UNWATCH -> new Request.Unwatch(fields.u32("watch"));
                    case MessageType.ROUTE ->
                            new Request.Route(
                                    fields.string("node"), fields.choice("family", FAMILIES));
                    case MessageType.CONNECT -> connect(fields);
                    case MessageType.REGISTER ->
                            new Request.Register(
                                    fields.string("node"),
                                    fields.u16("port"),
                                    fields.u8("type"),
                                    new NodeEntry.Protocol(
                                            fields.u16("highestVersion"),
                                            fields.u16("lowestVersion"),
                                            fields.u8("protocol")),
                                    fields.optional("creation", f -> f.u32("creation")),
                                    fields.optional("resume", f -> f.string("resume")),
                                    streams(fields));
                    case MessageType.STOPPING -> new Request.Stopping(fields.bool("stopping"));
                    case MessageType.CONFIGURATION_PROBLEMS ->
                            new Request.ConfigurationProblems(
                                    fields.list("mistakes", EntryCodec::configurationProblem));
                    case MessageType.CUT -> CableCodec.cut(fields);
                    case MessageType.FIX ->
                            new Request.Fix(fields.optional("sides", CableCodec::sides));
                    case MessageType.SLOW -> CableCodec.slow(fields);
                    case MessageType.PARTITION -> CableCodec.partition(fields);
                    case MessageType.FIX_RULE -> new Request.FixRule(fields.string("rule"));
                    case MessageType.CABLES -> new Request.Cables();
                    default -> null;
                });
    }

    private static Request.Connect connect(FieldReader fields) {
        return new Request.Connect(
                fields.string("node"),
                fields.hasMore() ? fields.choice("mode", MODES) : Request.Connect.Mode.PLAIN,
                fields.hasMore() ? Optional.of(fields.string("ticket")) : Optional.empty());
    }

    /// Decodes the answer to a connect request. Older peers send no outcome, which means `PLAIN`.
    /// Both forms of `PLAIN` become [Answer.Done], so callers see no difference.
    private static Answer connected(FieldReader fields) {
        Answer.Connected outcome =
                fields.hasMore() ? fields.choice("outcome", OUTCOMES) : Answer.Connected.PLAIN;
        return outcome == Answer.Connected.PLAIN ? new Answer.Done() : outcome;
    }

    private static Optional<Request.Register.Streams> streams(FieldReader fields) {
        return fields.hasMore()
                ? Optional.of(
                        new Request.Register.Streams(
                                fields.u16("streamPort"), fields.string("ticket")))
                : Optional.empty();
    }

    private static void endpoint(FieldWriter out, Endpoint endpoint) {
        out.string(endpoint.address()).u16(endpoint.port());
        if (endpoint.outage() != Endpoint.Outage.NONE) {
            out.bool(false).choice(endpoint.outage(), List.of(Endpoint.Outage.values()));
        } else if (endpoint.takesStreams()) {
            out.bool(true);
        }
    }

    private static Endpoint endpoint(FieldReader in) {
        return new Endpoint(
                in.string("address"),
                in.u16("port"),
                in.hasMore() && in.bool("streams"),
                in.hasMore()
                        ? in.choice("outage", List.of(Endpoint.Outage.values()))
                        : Endpoint.Outage.NONE);
    }

    /// Encodes an answer to a frame of the given type.
    public static Frame encodeAnswer(int requestType, long number, Answer answer) {
        FieldWriter body = new FieldWriter();
        int type = requestType + MessageType.ANSWER;
        switch (answer) {
            case Answer.Nodes(var more, var nodes) -> body.bool(more).list(nodes, EntryCodec::node);
            case Answer.Found(var node) -> body.optional(node, EntryCodec::node);
            case Answer.Peers(var more, var peers) -> body.bool(more).list(peers, EntryCodec::peer);
            case Answer.Mappings(var more, var mappings) ->
                    body.bool(more).list(mappings, EntryCodec::mapping);
            case Answer.StatusIs(var status) -> EntryCodec.status(body, status);
            case Answer.ReadinessIs(var readiness) -> EntryCodec.readiness(body, readiness);
            case Answer.Settings(var more, var settings) ->
                    body.bool(more).list(settings, EntryCodec::setting);
            case Answer.Watched(NameUpdate update) -> {
                body.choice(update.kind(), KINDS).bool(update.more());
                EntryCodec.version(body, update.version());
                body.list(update.nodes(), EntryCodec::node)
                        .list(update.gone(), (out, name) -> out.string(name.toString()));
            }
            case Answer.Events(var more, var events) ->
                    body.bool(more).list(events, EntryCodec::event);
            case Answer.Registered(long creation, String resume) ->
                    body.u32(creation).string(resume);
            case Answer.RulesChanged accepted -> CableCodec.answer(body, accepted);
            case Answer.Cables(var more, var rows) -> body.bool(more).list(rows, CableCodec::row);
            case Answer.Route(var route) -> body.optional(route, MeshCodec::endpoint);
            case Answer.Connected outcome -> body.choice(outcome, OUTCOMES);
            case Answer.Reserved(boolean isReserved) -> body.bool(isReserved);
            case Answer.MappingChecked(boolean leadsToClient) -> body.bool(leadsToClient);
            case Answer.Removed(boolean existed) -> body.bool(existed);
            case Answer.Warning(Staleness it) -> {
                type = MessageType.WARNING;
                body.bool(it.caughtUp())
                        .list(it.unreached(), FieldWriter::string)
                        .string(it.sentence());
            }
            case Answer.Done _ -> {}
            case Answer.Failure(int code, boolean definite, String text) -> {
                type = MessageType.ERROR;
                body.u16(code).bool(definite).string(text);
            }
        }
        return new Frame(type, number, body.toBuffer());
    }

    /// Decodes an answer.
    ///
    /// @throws MalformedException also if the type is not an answer's
    public static Answer decodeAnswer(Frame frame) {
        FieldReader fields = fields(frame);
        return switch (frame.type()) {
            case MessageType.ANSWER + MessageType.NAMES ->
                    new Answer.Nodes(fields.bool("more"), fields.list("nodes", EntryCodec::node));
            case MessageType.ANSWER + MessageType.LOOKUP ->
                    new Answer.Found(fields.optional("node", EntryCodec::node));
            case MessageType.ANSWER + MessageType.RESERVATION ->
                    new Answer.Reserved(fields.bool("reserved"));
            case MessageType.ANSWER + MessageType.CHECK_MAPPING ->
                    new Answer.MappingChecked(fields.bool("leadsToClient"));
            case MessageType.ANSWER + MessageType.PEERS ->
                    new Answer.Peers(fields.bool("more"), fields.list("peers", EntryCodec::peer));
            case MessageType.ANSWER + MessageType.MAPPINGS ->
                    new Answer.Mappings(
                            fields.bool("more"), fields.list("mappings", EntryCodec::mapping));
            case MessageType.ANSWER + MessageType.STATUS ->
                    new Answer.StatusIs(EntryCodec.status(fields));
            case MessageType.ANSWER + MessageType.READINESS ->
                    new Answer.ReadinessIs(EntryCodec.readiness(fields));
            case MessageType.ANSWER + MessageType.CONFIG ->
                    new Answer.Settings(
                            fields.bool("more"), fields.list("settings", EntryCodec::setting));
            case MessageType.ANSWER + MessageType.WATCH ->
                    new Answer.Watched(
                            new NameUpdate(
                                    fields.choice("kind", KINDS),
                                    fields.bool("more"),
                                    EntryCodec.version(fields),
                                    fields.list("nodes", EntryCodec::node),
                                    fields.list("gone", EntryCodec::name)));
            case MessageType.ANSWER + MessageType.EVENTS ->
                    new Answer.Events(
                            fields.bool("more"), fields.list("events", EntryCodec::event));
            case MessageType.ANSWER + MessageType.REGISTER ->
                    new Answer.Registered(fields.u32("creation"), fields.string("resume"));
            case MessageType.ANSWER + MessageType.CUT,
                    MessageType.ANSWER + MessageType.FIX,
                    MessageType.ANSWER + MessageType.SLOW,
                    MessageType.ANSWER + MessageType.PARTITION,
                    MessageType.ANSWER + MessageType.FIX_RULE ->
                    CableCodec.answer(fields);
            case MessageType.ANSWER + MessageType.CABLES ->
                    new Answer.Cables(fields.bool("more"), fields.list("rows", CableCodec::row));
            case MessageType.ANSWER + MessageType.ROUTE ->
                    new Answer.Route(fields.optional("route", MeshCodec::endpoint));
            case MessageType.ANSWER + MessageType.CONNECT -> connected(fields);
            case MessageType.ANSWER + MessageType.ADD_MAPPING,
                    MessageType.ANSWER + MessageType.OVERRIDE_MAPPING,
                    MessageType.ANSWER + MessageType.ADD_LATE,
                    MessageType.ANSWER + MessageType.REMOVE_LATE,
                    MessageType.ANSWER + MessageType.FORGET,
                    MessageType.ANSWER + MessageType.LEAVE,
                    MessageType.ANSWER + MessageType.PING,
                    MessageType.ANSWER + MessageType.STOPPING,
                    MessageType.ANSWER + MessageType.CONFIGURATION_PROBLEMS,
                    MessageType.ANSWER + MessageType.UNWATCH ->
                    new Answer.Done();
            case MessageType.ANSWER + MessageType.REMOVE_MAPPING ->
                    new Answer.Removed(!fields.hasMore() || fields.bool("existed"));
            case MessageType.WARNING -> {
                Staleness it =
                        new Staleness(
                                fields.bool("caughtUp"),
                                fields.list("unreached", f -> f.string("host")));
                var _ = fields.string("text"); // for clients that print the warning as it is
                yield new Answer.Warning(it);
            }
            case MessageType.ERROR ->
                    new Answer.Failure(
                            fields.u16("code"), fields.bool("definite"), fields.string("text"));
            default ->
                    throw new MalformedException(
                            "type: %d (expected: the type of an answer)".formatted(frame.type()));
        };
    }

    private static int type(Request request) {
        return switch (request) {
            case Request.Names _ -> MessageType.NAMES;
            case Request.Lookup _ -> MessageType.LOOKUP;
            case Request.Reservation _ -> MessageType.RESERVATION;
            case Request.CheckMapping _ -> MessageType.CHECK_MAPPING;
            case Request.Peers _ -> MessageType.PEERS;
            case Request.Mappings _ -> MessageType.MAPPINGS;
            case Request.AddMapping add ->
                    add.override() ? MessageType.OVERRIDE_MAPPING : MessageType.ADD_MAPPING;
            case Request.RemoveMapping _ -> MessageType.REMOVE_MAPPING;
            case Request.AddLate _ -> MessageType.ADD_LATE;
            case Request.RemoveLate _ -> MessageType.REMOVE_LATE;
            case Request.GetStatus _ -> MessageType.STATUS;
            case Request.GetReadiness _ -> MessageType.READINESS;
            case Request.Forget _ -> MessageType.FORGET;
            case Request.Leave _ -> MessageType.LEAVE;
            case Request.ShowConfig _ -> MessageType.CONFIG;
            case Request.Ping _ -> MessageType.PING;
            case Request.Watch _ -> MessageType.WATCH;
            case Request.Events _ -> MessageType.EVENTS;
            case Request.Unwatch _ -> MessageType.UNWATCH;
            case Request.Register _ -> MessageType.REGISTER;
            case Request.Stopping _ -> MessageType.STOPPING;
            case Request.ConfigurationProblems _ -> MessageType.CONFIGURATION_PROBLEMS;
            case Request.Cut _ -> MessageType.CUT;
            case Request.Fix _ -> MessageType.FIX;
            case Request.Slow _ -> MessageType.SLOW;
            case Request.Partition _ -> MessageType.PARTITION;
            case Request.FixRule _ -> MessageType.FIX_RULE;
            case Request.Cables _ -> MessageType.CABLES;
            case Request.Route _ -> MessageType.ROUTE;
            case Request.Connect _ -> MessageType.CONNECT;
        };
    }

    private static FieldReader fields(Frame frame) {
        return new FieldReader(frame.body().duplicate());
    }
}

package io.epmesh.node.session.client;

import io.epmesh.base.bytes.MalformedException;
import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.events.Event;
import io.epmesh.names.rules.RuleId;
import io.epmesh.names.rules.RuleRequest;
import io.epmesh.names.rules.RuleResult;
import io.epmesh.names.rules.Sides;
import io.epmesh.node.config.Setting;
import io.epmesh.node.report.CableList;
import io.epmesh.node.report.Endpoint;
import io.epmesh.node.report.Readiness;
import io.epmesh.node.report.Staleness;
import io.epmesh.node.report.Status;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.CableRow;
import io.epmesh.node.session.protocol.Frame;
import io.epmesh.node.session.protocol.MeshCodec;
import io.epmesh.node.session.protocol.MessageType;
import io.epmesh.node.session.protocol.Request;
import io.epmesh.node.session.protocol.SessionHello;
import io.epmesh.node.session.protocol.Welcome;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// A session with a peer: one thread, one request at a time, and one deadline from [#connect] on.
public final class MeshClient implements AutoCloseable {
    /// The command line's limit for connecting and all requests together.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String where;
    private final Socket socket;
    private final DataInputStream in;
    private final LongSupplier nanoTime;
    private Optional<Long> deadline;
    private final Welcome welcome;
    private long lastRequest;
    private Optional<Staleness> warning = Optional.empty();

    private MeshClient(
            String where, Socket socket, long deadline, String token, LongSupplier nanoTime)
            throws IOException, MeshClientException {
        this.where = where;
        this.socket = socket;
        this.nanoTime = nanoTime;
        this.deadline = Optional.of(deadline);
        this.in = new DataInputStream(new DeadlineStream(socket, () -> this.deadline, nanoTime));
        this.welcome = handshake(isOnThisHost() ? token : "");
    }

    /// Opens a session without the operator's token.
    ///
    /// @param host name or address literal
    /// @param port EPMD port of the peer, 1..65535
    /// @param timeout for this and all later requests together
    public static MeshClient connect(String host, int port, Duration timeout)
            throws MeshClientException {
        return connect(host, port, timeout, "");
    }

    /// Opens a session.
    ///
    /// @param host name or address literal
    /// @param port EPMD port of the peer, 1..65535
    /// @param timeout for this and all later requests together
    /// @param token the operator's token, sent only to peers on this host; empty: none
    public static MeshClient connect(String host, int port, Duration timeout, String token)
            throws MeshClientException {
        return connect(host, port, timeout, token, System::nanoTime);
    }

    public static MeshClient connect(
            String host, int port, Duration timeout, String token, LongSupplier nanoTime)
            throws MeshClientException {
        String where = HostPort.text(host, port);
        long deadline = nanoTime.getAsLong() + timeout.toNanos();
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            InetSocketAddress address = new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new UnknownHostException("unknown host name");
            }
            socket.connect(address, DeadlineStream.remaining(deadline, nanoTime));
        } catch (IOException e) {
            closeQuietly(socket);
            throw new MeshClientException.Unreachable(
                    "no peer answers at %s: %s. Start one with 'epmesh start', or name its port"
                                    .formatted(where, reason(e))
                            + " with --epmd-port or EPMESH_PEER.");
        }
        try {
            return new MeshClient(where, socket, deadline, token, nanoTime);
        } catch (SocketTimeoutException e) {
            closeQuietly(socket);
            throw new MeshClientException.Unreachable(
                    "something listens at %s, but no peer answered within %d s"
                            .formatted(where, timeout.toSeconds()));
        } catch (IOException | MalformedException e) {
            closeQuietly(socket);
            throw new MeshClientException.NotEpmesh(
                    "the server at %s is not epmesh; it may be Erlang's epmd (%s)"
                            .formatted(where, reason(e)));
        } catch (MeshClientException e) {
            closeQuietly(socket);
            throw e;
        }
    }

    public Welcome welcome() {
        return welcome;
    }

    /// {@return the last warning that came with a write or a listing of this session}
    public Optional<Staleness> warning() {
        return warning;
    }

    /// Lists the nodes that match a pattern.
    ///
    /// @param glob a pattern as in [io.epmesh.names.Glob]
    public List<NodeEntry> names(Scope scope, Optional<String> glob) throws MeshClientException {
        return queryList(
                new Request.Names(scope, glob),
                Answer.Nodes.class,
                Answer.Nodes::more,
                Answer.Nodes::nodes);
    }

    /// Looks up one node.
    ///
    /// @param node full name, or short name of the peer's host
    public Optional<NodeEntry> lookup(String node) throws MeshClientException {
        return queryOne(new Request.Lookup(node), Answer.Found.class).node();
    }

    /// {@return where a node with `epmesh_epmd` would connect, over IPv4} That may be a relay's
    /// port.
    public Optional<Endpoint> route(String node) throws MeshClientException {
        return queryOne(new Request.Route(node, Request.Family.IPV4), Answer.Route.class).route();
    }

    public List<PeerEntry> peers() throws MeshClientException {
        return queryList(
                new Request.Peers(), Answer.Peers.class, Answer.Peers::more, Answer.Peers::peers);
    }

    public List<MappingEntry> mappings() throws MeshClientException {
        return queryList(
                new Request.Mappings(),
                Answer.Mappings.class,
                Answer.Mappings::more,
                Answer.Mappings::mappings);
    }

    /// {@return all values of the peer's configuration, with their origins}
    public List<Setting> settings() throws MeshClientException {
        return queryList(
                new Request.ShowConfig(),
                Answer.Settings.class,
                Answer.Settings::more,
                Answer.Settings::settings);
    }

    /// Reports whether all peers agree.
    public Status status() throws MeshClientException {
        return queryOne(new Request.GetStatus(), Answer.StatusIs.class).status();
    }

    /// Reports whether the peer has joined; empty if the peer is too old to know the request.
    ///
    /// @param host the host to check in the hosts file; empty: the hosts of all peers
    public Optional<Readiness> readiness(Optional<String> host) throws MeshClientException {
        try {
            return Optional.of(
                    queryOne(new Request.GetReadiness(host), Answer.ReadinessIs.class).readiness());
        } catch (MeshClientException.Refused unknownType) {
            return Optional.empty();
        }
    }

    /// {@return the events that the peer has kept, oldest first}
    public List<Event> events() throws MeshClientException {
        return queryList(
                new Request.Events(Optional.empty(), false),
                Answer.Events.class,
                Answer.Events::more,
                Answer.Events::events);
    }

    /// Follows the events without the deadline, starting with those that the peer has kept. The
    /// session takes no requests afterwards.
    ///
    /// @param more takes new events and says whether to continue
    /// @throws MeshClientException if the session ends, also by [#close] from another thread
    public void events(Predicate<List<Event>> more) throws MeshClientException {
        deadline = Optional.empty();
        query(
                new Request.Events(Optional.empty(), true),
                answer -> more.test(expect(Answer.Events.class, answer).events()));
    }

    /// Adds a mapping.
    ///
    /// @param node full name
    /// @param host where the node listens; empty: the peer derives it
    /// @param port distribution port, 1..65535
    public WriteOutcome addMapping(String node, Optional<String> host, int port) {
        return write(new Request.AddMapping(node, host, port));
    }

    /// Adds a mapping that other hosts prefer to the node's registration, as [#addMapping].
    public WriteOutcome overrideMapping(String node, Optional<String> host, int port) {
        return write(
                new Request.AddMapping(node, host, port, true, Optional.empty(), Optional.empty()));
    }

    /// Gives the next requests at least half a minute: the peer may have 100,000 mappings to work
    /// through.
    public void extendDeadline() {
        long soonest = nanoTime.getAsLong() + Duration.ofSeconds(30).toNanos();
        deadline = deadline.map(it -> it - soonest > 0 ? it : soonest);
    }

    /// Adds a mapping whose host may already be resolved to an address.
    public WriteOutcome importMapping(MappingRequest it) {
        String node = it.node().toString();
        return write(
                new Request.AddMapping(
                        node, it.host(), it.port(), it.override(), it.address(), it.target()));
    }

    /// Removes the mapping of a full name.
    public WriteOutcome removeMapping(String node) {
        List<Answer.Removed> answers = new ArrayList<>();
        WriteOutcome outcome =
                write(new Request.RemoveMapping(node), only(Answer.Removed.class, answers));
        return answers.isEmpty() ? outcome : new WriteOutcome.Done(answers.getFirst().existed());
    }

    /// Forgets a peer.
    ///
    /// @param peer id, unique prefix of an id, or host name
    public WriteOutcome forget(String peer) {
        return write(new Request.Forget(peer));
    }

    /// Lists the cables, and the cuts in force.
    public CableList cables() throws MeshClientException {
        return CableRow.list(
                queryList(
                        new Request.Cables(),
                        Answer.Cables.class,
                        Answer.Cables::more,
                        Answer.Cables::rows));
    }

    /// Cuts or slows cables.
    public RuleResult cut(RuleRequest request) {
        return changeRules(RuleRequests.add(request));
    }

    /// Opens cables.
    ///
    /// @param sides which ones; empty: all that are cut or slowed
    public RuleResult fix(Optional<Sides> sides) {
        return changeRules(RuleRequests.fix(sides));
    }

    /// Ends one rule.
    public RuleResult end(RuleId rule) {
        return changeRules(new Request.FixRule(rule.toString()));
    }

    private RuleResult changeRules(Request request) {
        if (RuleRequests.needsRuleIds(request) && (welcome.features() & Welcome.RULE_IDS) == 0) {
            return RuleResult.refused("the peer is too old for this command. Upgrade it");
        }
        List<Answer.RulesChanged> parts = new ArrayList<>();
        WriteOutcome outcome =
                write(
                        request,
                        answer -> {
                            Answer.RulesChanged part = expect(Answer.RulesChanged.class, answer);
                            parts.add(part);
                            return part.more();
                        });
        return new RuleResult(
                outcome,
                parts.stream().flatMap(it -> it.warnings().stream()).toList(),
                parts.stream().findFirst().flatMap(Answer.RulesChanged::report));
    }

    /// Makes the peer leave the mesh and shut down.
    public WriteOutcome leave() {
        return write(new Request.Leave());
    }

    /// Waits until the peer closes the session, as it does when it ends, or until the deadline.
    public void awaitEnd() {
        try {
            var _ = in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A reset or a timeout ends the wait too.
        }
    }

    @Override
    public void close() {
        closeQuietly(socket);
    }

    private boolean isOnThisHost() {
        InetAddress peer = socket.getInetAddress();
        return peer.isLoopbackAddress() || peer.equals(socket.getLocalAddress());
    }

    private Welcome handshake(String token) throws IOException, MeshClientException {
        socket.getOutputStream().write(MeshCodec.encodeHello(SessionHello.of(token)));
        Frame frame = read();
        if (frame.type() == MessageType.ERROR) {
            Answer.Failure failure = expect(Answer.Failure.class, MeshCodec.decodeAnswer(frame));
            throw MeshClientException.of(failure);
        }
        if (frame.type() != MessageType.WELCOME) {
            throw new MalformedException(
                    "type: %d (expected: %d)".formatted(frame.type(), MessageType.WELCOME));
        }
        return MeshCodec.decodeWelcome(frame);
    }

    private WriteOutcome write(Request request) {
        return write(request, only(Answer.Done.class, new ArrayList<>()));
    }

    private WriteOutcome write(Request request, Predicate<Answer> parts) {
        try {
            return exchange(request, parts)
                    .<WriteOutcome>map(error ->
                            error.definite()
                                    ? new WriteOutcome.Refused(error.text())
                                    : new WriteOutcome.Unknown(error.text()))
                    .orElseGet(WriteOutcome.Done::new);
        } catch (IOException | MalformedException e) {
            return new WriteOutcome.Unknown("no answer from %s: %s".formatted(where, reason(e)));
        }
    }

    private <A extends Answer> A queryOne(Request request, Class<A> type)
            throws MeshClientException {
        List<A> answers = new ArrayList<>();
        query(request, only(type, answers));
        return answers.getFirst();
    }

    /// A handler for a single-part answer, which adds that answer to `answers`.
    private static <A extends Answer> Predicate<Answer> only(Class<A> type, List<A> answers) {
        return answer -> {
            answers.add(expect(type, answer));
            return false;
        };
    }

    /// Requests a list, and joins its parts.
    private <A extends Answer, T> List<T> queryList(
            Request request, Class<A> type, Predicate<A> more, Function<A, List<T>> part)
            throws MeshClientException {
        List<T> all = new ArrayList<>();
        query(
                request,
                answer -> {
                    A expected = expect(type, answer);
                    all.addAll(part.apply(expected));
                    return more.test(expected);
                });
        return all;
    }

    /// Sends a read request.
    ///
    /// @param more takes an answer and says whether another one follows
    private void query(Request request, Predicate<Answer> more) throws MeshClientException {
        Optional<Answer.Failure> failure;
        try {
            failure = exchange(request, more);
        } catch (IOException e) {
            throw new MeshClientException.Unreachable(
                    "no answer from %s: %s".formatted(where, reason(e)));
        } catch (MalformedException e) {
            throw new MeshClientException.NotEpmesh(
                    "invalid answer from %s: %s".formatted(where, reason(e)));
        }
        if (failure.isPresent()) {
            throw MeshClientException.of(failure.get());
        }
    }

    /// Returns the error that ended the answer, if any.
    private Optional<Answer.Failure> exchange(Request request, Predicate<Answer> more)
            throws IOException {
        long number = ++lastRequest;
        socket.getOutputStream().write(MeshCodec.encodeRequest(number, request).encode());
        while (true) {
            Frame frame = read();
            if (frame.request() != number) {
                throw new MalformedException(
                        "request: %d (expected: %d)".formatted(frame.request(), number));
            }
            Answer answer = MeshCodec.decodeAnswer(frame);
            if (answer instanceof Answer.Failure failure) {
                return Optional.of(failure);
            }
            if (answer instanceof Answer.Warning(Staleness it)) {
                warning = Optional.of(it);
            } else if (!more.test(answer)) {
                return Optional.empty();
            }
        }
    }

    private Frame read() throws IOException {
        byte[] bytes = new byte[Frame.checkLength(in.readInt(), Frame.MAX_ANSWER)];
        in.readFully(bytes);
        return Frame.decode(ByteBuffer.wrap(bytes));
    }

    private static <A extends Answer> A expect(Class<A> type, Answer answer) {
        if (!type.isInstance(answer)) {
            throw new MalformedException(
                    "answer: %s (expected: %s)"
                            .formatted(answer.getClass().getSimpleName(), type.getSimpleName()));
        }
        return type.cast(answer);
    }

    private static String reason(Exception e) {
        return switch (e) {
            case EOFException _ -> "connection closed";
            case SocketTimeoutException _ -> "timed out";
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The answers are complete, or an earlier failure is being reported.
        }
    }
}

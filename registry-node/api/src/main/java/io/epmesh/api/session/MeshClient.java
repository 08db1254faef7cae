package io.epmesh.api.session;

import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.report.Status;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.base.network.HostPort;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.events.Event;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// A session with a peer: one thread, one request at a time, and one deadline from [#connect] on.
/// Each request moves the deadline by one round trip, so that a slow link does not use it up. The
/// peer moves it too, if it has to wait for other peers on slow links.
public final class MeshClient implements AutoCloseable {
    /// The command line's limit for connecting and all requests together.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String where;
    private final Socket socket;
    private final DataInputStream in;
    private final LongSupplier nanoTime;
    private Optional<Long> deadline;
    private final Welcome welcome;

    /// How long the handshake took, in nanoseconds.
    private final long roundTrip;

    private long lastRequest;
    private Optional<Staleness> warning = Optional.empty();

    private MeshClient(String where, Socket socket, long deadline, LongSupplier nanoTime)
            throws IOException, MeshClientException {
        this.where = where;
        this.socket = socket;
        this.nanoTime = nanoTime;
        this.deadline = Optional.of(deadline);
        this.in = new DataInputStream(new DeadlineStream(socket, () -> this.deadline, nanoTime));
        long start = nanoTime.getAsLong();
        this.welcome = handshake();
        this.roundTrip = nanoTime.getAsLong() - start;
    }

    /// Opens a session, which can read.
    ///
    /// @param host name or address literal
    /// @param port EPMD port of the peer, 1..65535
    /// @param timeout for this and all later requests together
    public static MeshClient connect(String host, int port, Duration timeout)
            throws MeshClientException {
        return connect(host, port, timeout, System::nanoTime);
    }

    public static MeshClient connect(String host, int port, Duration timeout, LongSupplier nanoTime)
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
            discard(socket);
            throw new MeshClientException.Unreachable(
                    "no peer answers at %s: %s. Start one with 'epmesh start', or name its port"
                                    .formatted(where, reason(e))
                            + " with --epmd-port or EPMESH_PEER.");
        }
        try {
            return new MeshClient(where, socket, deadline, nanoTime);
        } catch (SocketTimeoutException e) {
            discard(socket);
            throw new MeshClientException.Unreachable(
                    "something listens at %s, but no peer answered within %d s"
                            .formatted(where, timeout.toSeconds()));
        } catch (IOException | MalformedException e) {
            discard(socket);
            throw new MeshClientException.NotEpmesh(
                    "the server at %s is not epmesh; it may be Erlang's epmd (%s)"
                            .formatted(where, reason(e)));
        } catch (MeshClientException e) {
            discard(socket);
            throw e;
        }
    }

    /// Gets the right to write by [TokenCalls], if this user has the peer's token. If not, the peer
    /// will refuse the first change, and say why.
    ///
    /// @param given the token that the user has named; empty: that in the file which the peer names
    public void authorize(Optional<Operator> given) throws MeshClientException {
        TokenCalls.Challenge challenge;
        try {
            challenge = ask(TokenCalls.CHALLENGE, Nothing.NOTHING);
        } catch (MeshClientException.Refused e) {
            throw new MeshClientException.Refused("refused: " + e.getMessage());
        }
        Optional<Operator> operator = given.or(() -> Operator.find(challenge.file()));
        if (operator.isPresent()) {
            InetSocketAddress own = (InetSocketAddress) socket.getLocalSocketAddress();
            var terms =
                    new TokenCalls.Terms(operator.get().token(), challenge.nonce(), own, address());
            if (TokenCalls.isSame(terms.peersProof(), challenge.proof())) {
                var _ = ask(TokenCalls.PROVE, terms.clientsProof());
            }
        }
    }

    public Welcome welcome() {
        return welcome;
    }

    /// Explains that the peer is too old, in which case this client refuses all requests. The
    /// session still opens, so that callers can recognize the peer and show its version.
    public Optional<String> tooOld() {
        return SoftwareVersion.tooOld("at " + where, welcome.software())
                .map(it -> it + ": " + SoftwareVersion.UPGRADE_ADVICE);
    }

    /// {@return the address at which the peer has answered}
    public InetSocketAddress address() {
        return new InetSocketAddress(socket.getInetAddress(), socket.getPort());
    }

    /// {@return the last warning that came with a write or a listing of this session}
    public Optional<Staleness> warning() {
        return warning;
    }

    /// Sends a request that reads, and returns its answer.
    public <Q, A> A ask(Call<Q, A> call, Q request) throws MeshClientException {
        List<A> answers = new ArrayList<>();
        query(call, request, keepOne(answers));
        return answers.getFirst();
    }

    /// Sends a request for a list, and joins the parts of the answer.
    public <Q, T> List<T> list(Call<Q, Part<T>> call, Q request) throws MeshClientException {
        List<T> all = new ArrayList<>();
        query(
                call,
                request,
                part -> {
                    all.addAll(part.elements());
                    return part.more();
                });
        return all;
    }

    /// Sends a request that changes the mesh. If the answer is lost, the outcome is unknown.
    public <Q> WriteOutcome write(Call<Q, Nothing> call, Q request) {
        return write(call, request, _ -> false);
    }

    /// Sends a request that changes the mesh, and whose answer has fields.
    ///
    /// @param more takes an answer and says whether another one follows
    public <Q, A> WriteOutcome write(Call<Q, A> call, Q request, Predicate<A> more) {
        try {
            return exchange(call, request, more)
                    .<WriteOutcome>map(error ->
                            error.definite()
                                    ? new WriteOutcome.Refused(error.text())
                                    : new WriteOutcome.Unknown(error.text()))
                    .orElseGet(WriteOutcome.Done::new);
        } catch (IOException | MalformedException e) {
            return new WriteOutcome.Unknown("no answer from %s: %s".formatted(where, reason(e)));
        }
    }

    /// Lists the nodes that match a pattern.
    ///
    /// @param glob a pattern as in [io.epmesh.names.Glob]
    public List<NodeEntry> names(Scope scope, Optional<String> glob) throws MeshClientException {
        return list(NameCalls.LIST, new NameCalls.Query(scope, glob));
    }

    /// Looks up one node.
    ///
    /// @param node full name, or short name of the peer's host
    public Optional<NodeEntry> lookup(String node) throws MeshClientException {
        return ask(NameCalls.LOOKUP, node);
    }

    public List<PeerEntry> peers() throws MeshClientException {
        return list(PeerCalls.LIST, Nothing.NOTHING);
    }

    public List<MappingEntry> mappings() throws MeshClientException {
        return list(MappingCalls.LIST, MappingCalls.Query.ALL);
    }

    /// {@return all values of the peer's configuration, with their origins}
    public List<Setting> settings() throws MeshClientException {
        return list(PeerCalls.CONFIG, Nothing.NOTHING);
    }

    /// Reports whether all peers agree.
    public Status status() throws MeshClientException {
        return ask(PeerCalls.STATUS, Nothing.NOTHING);
    }

    /// Reports whether the peer has joined.
    ///
    /// @param host the host to check in the hosts file; empty: the hosts of all peers
    public Readiness readiness(Optional<String> host) throws MeshClientException {
        return ask(PeerCalls.READINESS, host);
    }

    /// {@return the events that the peer has kept, oldest first}
    public List<Event> events() throws MeshClientException {
        return list(NameCalls.EVENTS, new NameCalls.Events(Optional.empty(), false));
    }

    /// Follows the events without the deadline, starting with those that the peer has kept. The
    /// session takes no requests afterwards.
    ///
    /// @param more takes new events and says whether to continue
    /// @throws MeshClientException if the session ends, also by [#close] from another thread
    public void events(Predicate<List<Event>> more) throws MeshClientException {
        deadline = Optional.empty();
        query(
                NameCalls.EVENTS,
                new NameCalls.Events(Optional.empty(), true),
                part -> more.test(part.elements()));
    }

    /// Removes the mapping of a full name.
    public WriteOutcome removeMapping(String node) {
        List<Boolean> existed = new ArrayList<>();
        WriteOutcome outcome = write(MappingCalls.REMOVE, node, keepOne(existed));
        return existed.isEmpty() ? outcome : new WriteOutcome.Done(existed.getFirst());
    }

    /// Makes the peer leave the mesh and shut down.
    public WriteOutcome leave() {
        return write(PeerCalls.LEAVE, Nothing.NOTHING);
    }

    /// Gives the next requests at least half a minute: the peer may have 100,000 mappings to work
    /// through.
    public void extendDeadline() {
        allow(Duration.ofSeconds(30));
    }

    private void allow(Duration time) {
        long soonest = nanoTime.getAsLong() + time.toNanos();
        deadline = deadline.map(it -> it - soonest > 0 ? it : soonest);
    }

    /// {@return the connection, without a deadline} Call this once the peer has turned the session
    /// into a cable to a node. The session takes no requests afterwards.
    public Socket asCable() throws IOException {
        socket.setSoTimeout(0);
        return socket;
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
        discard(socket);
    }

    private Welcome handshake() throws IOException, MeshClientException {
        SessionHello hello =
                socket.getInetAddress().isLoopbackAddress()
                        ? SessionHello.of("")
                        : SessionHello.of("").overNetwork();
        socket.getOutputStream().write(MeshCodec.encodeHello(hello));
        Frame frame = read();
        if (frame.type() == Frame.ERROR) {
            throw MeshClientException.of(Failure.decode(frame));
        }
        return MeshCodec.decodeWelcome(frame);
    }

    /// Takes an answer that has only one part, and adds it to `answers`.
    private static <A> Predicate<A> keepOne(List<A> answers) {
        return answer -> {
            answers.add(answer);
            return false;
        };
    }

    /// Sends a read request.
    ///
    /// @param more takes an answer and says whether another one follows
    private <Q, A> void query(Call<Q, A> call, Q request, Predicate<A> more)
            throws MeshClientException {
        Optional<Failure> failure;
        try {
            failure = exchange(call, request, more);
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
    private <Q, A> Optional<Failure> exchange(Call<Q, A> call, Q request, Predicate<A> more)
            throws IOException {
        Optional<String> tooOld = tooOld();
        if (tooOld.isPresent()) {
            return Optional.of(Failure.of(ErrorCode.VERSION, tooOld.get()));
        }
        long number = ++lastRequest;
        deadline = deadline.map(it -> it + roundTrip);
        socket.getOutputStream().write(call.encodeRequest(number, request).encode());
        while (true) {
            Frame frame = read();
            if (frame.request() != number) {
                throw new MalformedException(
                        "request: %d (expected: %d)".formatted(frame.request(), number));
            }
            if (frame.type() == Frame.ERROR) {
                return Optional.of(Failure.decode(frame));
            }
            if (frame.type() == Frame.WARNING) {
                warning = Optional.of(MeshCodec.decodeWarning(frame));
            } else if (frame.type() == Frame.DELAY) {
                allow(MeshCodec.decodeDelay(frame));
            } else if (!more.test(call.decodeAnswer(frame))) {
                return Optional.empty();
            }
        }
    }

    private Frame read() throws IOException {
        byte[] bytes = new byte[Frame.checkLength(in.readInt(), Frame.MAX_ANSWER)];
        in.readFully(bytes);
        return Frame.decode(ByteBuffer.wrap(bytes));
    }

    private static String reason(Exception e) {
        return switch (e) {
            case EOFException _ -> "connection closed";
            case SocketTimeoutException _ -> "timed out";
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }

    private static void discard(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // The answers are complete, or an earlier failure is being reported.
        }
    }
}

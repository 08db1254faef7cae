package io.epmesh.gossip.stack;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork;
import io.epmesh.gossip.transport.Destination;
import io.epmesh.gossip.transport.PortCounters;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Message.Flag;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.NoBundler;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.TpHeader;
import org.jgroups.protocols.VERIFY_SUSPECT;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.Util;

/// A JGroups channel with the operator's stack. It carries messages, and turns JGroups' views and
/// suspicions into hints. The thread `gossip-join` connects and closes it; any thread may send.
///
/// Messages bypass JGroups' reliable protocols, so they also flow between peers whose views differ.
final class StackChannel implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StackChannel.class.getName());

    /// The maximum number of addresses that one call of [#sendToUnoccupied] sends to.
    private static final int MAX_ATTEMPTS = 3;

    private final StackPlan plan;
    private final Network.Listener listener;
    private final PeerId self;
    private final String mesh;
    private final Address own;
    private final Group group = new Group();
    private final StackSockets sockets;
    private final Senders senders;
    private final Senders requests;
    private final JChannel channel;
    private final TP transport;

    /// For each peer that has left the mesh, its last incarnation. Replaced by `gossip-join`.
    private volatile Map<PeerId, Long> leftAs = Map.of();

    StackChannel(
            StackPlan plan,
            StackSettings stack,
            NetworkSettings settings,
            JoinProblems problems,
            PortCounters counters,
            Network.Listener listener)
            throws Exception {
        this.plan = plan;
        this.listener = listener;
        self = settings.self();
        mesh = settings.meshName();
        own = MemberAddress.newAddress(self, settings.incarnation());

        sockets = new StackSockets(problems, counters, this::unreachable);
        senders = new Senders(counters, this::transmit);
        requests = new Senders(counters, (to, _) -> transmitRequest(to));
        channel = new ChannelMaker(plan, StackSocketFactory.of(sockets, stack), mesh).make();
        transport = channel.getProtocolStack().getTransport();
        if (transport instanceof TCP tcp) {
            tcp.useLockToSend(true); // a bundler disables the lock, but we also write directly
        }
        channel.name(self.toString()).addAddressGenerator(() -> own).setReceiver(new Events());
    }

    /// Opens the ports, and joins the group or founds one. That may take many seconds.
    ///
    /// @param onBound runs as soon as messages can flow
    void connect(Runnable onBound) throws Exception {
        ProtocolStack protocols = channel.getProtocolStack();
        if (protocols.findProtocol(FailureDetection.class) instanceof FailureDetection heartbeats) {
            sockets.limitSilence(heartbeats.getTimeout() + 2 * heartbeats.getInterval());
        }
        Protocol verifier = transport;
        while (!(verifier instanceof VERIFY_SUSPECT
                || verifier instanceof VERIFY_SUSPECT2
                || verifier instanceof GMS)) {
            verifier = verifier.getUpProtocol();
        }
        protocols.insertProtocolInStack(
                new Suspicions(onBound), verifier, ProtocolStack.Position.BELOW);
        try {
            channel.connect(mesh);
        } catch (Exception e) { // UDP throws nothing narrower
            throw e instanceof BindException
                            || String.valueOf(e.getMessage()).contains("BindException")
                    ? plan.cannotBind(e)
                    : e;
        }
    }

    StackPlan plan() {
        return plan;
    }

    TP transport() {
        return transport;
    }

    Group group() {
        return group;
    }

    StackSockets sockets() {
        return sockets;
    }

    boolean isCoordinator() {
        return group.view().stream().limit(1).anyMatch(own::equals);
    }

    List<Discovery> discovery() {
        return channel.getProtocolStack().getProtocols().stream()
                .filter(Discovery.class::isInstance)
                .map(Discovery.class::cast)
                .toList();
    }

    /// Sends a discovery request to an address that the stack's source may not list. All discovery
    /// protocols answer it, and both transports then know each other. Never blocks.
    void ask(InetSocketAddress host) {
        requests.send(new IpAddress(host), new byte[0]);
    }

    /// Bypasses the bundler, whose one thread would wait for each host that is down.
    private void transmitRequest(Address to) {
        PingData sender =
                new PingData(own, false, self.toString(), transport.localPhysicalAddress());
        Message request =
                new BytesMessage(to, Discovery.marshal(sender))
                        .setSrc(own)
                        .setFlag(Flag.OOB)
                        .putHeader(
                                discovery().getFirst().getId(),
                                new PingHeader(PingHeader.GET_MBRS_REQ).clusterName(mesh))
                        .putHeader(transport.getId(), new TpHeader(mesh));
        var frame = new ByteArrayDataOutputStream();
        try {
            Util.writeMessage(request, frame, false);
            transport.doSend(frame.buffer(), 0, frame.position(), to);
        } catch (Exception e) { // JGroups declares nothing narrower
            LOG.log(Level.DEBUG, "gossip-stack: cannot ask {0}: {1}", to, e);
        }
    }

    /// Sets the hosts to which `TCPPING` sends discovery requests.
    void discoverAt(List<InetSocketAddress> hosts) {
        TCPPING ping = channel.getProtocolStack().findProtocol(TCPPING.class);
        if (hosts.isEmpty()) {
            ping.setValue("initial_hosts", new ArrayList<>()); // the setter ignores an empty list
        } else {
            ping.setInitialHosts(hosts);
        }
    }

    /// Stops dialling peers that have left the mesh. JGroups would keep them in the transport's
    /// address cache, and among the dynamic hosts of `TCPPING`.
    void stopDialling(List<Destination> gone) {
        Set<Address> addresses = new HashSet<>();
        Map<PeerId, Long> incarnations = new HashMap<>();
        for (Destination each : gone) {
            addresses.add(new IpAddress(each.listens()));
            incarnations.put(each.peer(), each.incarnation());
        }
        for (Discovery source : discovery()) {
            if (source instanceof TCPPING ping) {
                ((Collection<?>) ping.getValue("dynamic_hosts")).removeIf(addresses::contains);
            }
        }
        leftAs = incarnations;
    }

    private boolean hasLeft(Address member) {
        return MemberAddress.at(member)
                .filter(it -> it.incarnation() <= leftAs.getOrDefault(it.peer(), Long.MIN_VALUE))
                .isPresent();
    }

    /// Starts a discovery, whose answers go into the transport's cache.
    void discoverNow() {
        channel.getProtocolStack()
                .<TCPPING>findProtocol(TCPPING.class)
                .findMembers(null, false, true, 0)
                .done();
    }

    /// Queues a message for a peer. Returns false if the peer's address is unknown.
    boolean send(PeerId to, byte[] message) {
        if (group.isUnreachable(to)) {
            listener.unreachable(to);
        }
        return send(group.find(to), message);
    }

    /// Queues a message for one incarnation of a peer. Returns false if its address is unknown.
    boolean send(PeerId to, long incarnation, byte[] message) {
        return send(group.find(to, incarnation), message);
    }

    private boolean send(Optional<Address> to, byte[] message) {
        to.filter(it -> !it.equals(own)).ifPresent(it -> senders.send(it, message));
        return to.isPresent();
    }

    /// Sends to a few JGroups addresses that belong to no peer in `living`. Candidates come from
    /// the view and from the transport's address cache, since discovery fills the cache long before
    /// views merge, and even if they never merge.
    void sendToUnoccupied(Set<PeerId> living, byte[] message) {
        Set<Address> unoccupied = new HashSet<>(group.view());
        unoccupied.addAll(transport.getLogicalAddressCache().contents(true).keySet());
        unoccupied.remove(own);
        unoccupied.removeIf(this::hasLeft);
        living.forEach(peer -> group.find(peer).ifPresent(unoccupied::remove));
        List<Address> shuffled = new ArrayList<>(unoccupied);
        Collections.shuffle(shuffled);
        shuffled.stream().limit(MAX_ATTEMPTS).forEach(it -> senders.send(it, message));
    }

    /// Passes a message down the stack, usually without flow control and retransmission. The parts
    /// of a large message do use both, since the message is useless if one part is lost. The
    /// exception is TCP without a bundler, where TCP's own backpressure reaches the sender.
    private void transmit(Address to, byte[] bytes) {
        boolean isHeldBack =
                transport instanceof TCP && transport.getBundler() instanceof NoBundler;
        Message message = new BytesMessage(to, bytes);
        if (isHeldBack || !Senders.isBulk(bytes) || !group.view().contains(to)) {
            message.setFlag(Flag.NO_RELIABILITY, Flag.NO_FC);
        }
        channel.down(message);
    }

    @Override
    public void close() {
        try (sockets) {
            channel.close();
        } finally {
            discovery().forEach(Plugins::closeClients);
        }
    }

    /// Makes membership probe the peer at an address where a dial has failed. A refused connection
    /// is deliberately reported as a plain disconnect. Reporting the refusal would leave the peer
    /// only a moment to refute the suspicion, and a stack can deliver that suspicion after a
    /// partition has healed.
    private void unreachable(InetSocketAddress address) {
        Address physical = new IpAddress(address);
        probe(group.suspect(it -> physical.equals(transport.getPhysicalAddressFromCache(it))));
    }

    private void probe(List<MemberAddress> suspects) {
        suspects.stream()
                .map(MemberAddress::peer)
                .filter(it -> !it.equals(self))
                .forEach(listener::disconnected);
    }

    /// Runs on JGroups' threads, and only enqueues.
    private final class Events implements Receiver {
        @Override
        public void receive(Message message) {
            Optional<MemberAddress> sender = MemberAddress.at(message.getSrc());
            if (sender.isPresent()
                    && message instanceof BytesMessage
                    && message.getArray() != null
                    && message.getLength() <= DefaultNetwork.MAX_MESSAGE_BYTES) {
                group.heard(sender.get());
                int offset = message.getOffset();
                listener.received(
                        Arrays.copyOfRange(
                                message.getArray(), offset, offset + message.getLength()));
            }
        }

        @Override
        public void viewAccepted(View view) {
            probe(group.install(view.getMembers()));
        }
    }

    /// Sees suspicions before JGroups verifies them. Our membership does its own verifying.
    private final class Suspicions extends Protocol {
        private final Runnable onBound;

        Suspicions(Runnable onBound) {
            this.onBound = onBound;
        }

        /// Protocols start from the bottom, so the transport is bound.
        @Override
        public void start() {
            onBound.run();
        }

        @Override
        public Object up(Event event) {
            if (event.getType() == Event.SUSPECT
                    && event.getArg() instanceof Collection<?> suspects) {
                probe(group.suspect(suspects::contains));
            }
            return up_prot.up(event);
        }

        @Override
        public void up(MessageBatch batch) {
            up_prot.up(batch);
        }
    }
}

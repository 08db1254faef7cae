package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.transport.Destination;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.Message.Flag;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jspecify.annotations.Nullable;

/// The top of the JGroups stack, where `GMS` would be. It connects our own membership to the
/// protocols below: messages go both ways, and its peers go down as a view. Views are local, so
/// installing one sends nothing. Messages come up on the event loop.
final class MembershipProtocol extends Protocol {
    private final AddressBook book;
    private final Network.Listener listener;
    private long views; // owned by the thread gossip-join
    private volatile @Nullable View view;

    MembershipProtocol(AddressBook book, Network.Listener listener) {
        this.book = book;
        this.listener = listener;
    }

    /// Passes the living peers down the stack, with this peer as the view's creator.
    void installView() {
        Stream<Address> others =
                book.living().stream()
                        .flatMap(peer -> book.find(peer).stream())
                        .map(PeerAddress::of);
        views++;
        view = new View(local_addr, views, Stream.concat(Stream.of(local_addr), others).toList());
        down(new Event(Event.VIEW_CHANGE, view));
    }

    /// The view of the last [#installView]. Any thread may call this.
    View view() {
        return Objects.requireNonNull(view);
    }

    /// Sends to a [PeerAddress], or to any peer at an `IpAddress`. Never blocks.
    void send(Address to, byte[] message) {
        down(new BytesMessage(to, message).setFlag(Flag.NO_RELIABILITY));
    }

    @Override
    public @Nullable Object up(Message message) {
        PeerAddress.read(message.getSrc()).ifPresent(sender -> receive(sender, message));
        return null;
    }

    private void receive(Destination sender, Message message) {
        book.learn(sender.peer(), sender.incarnation(), sender.listens());
        if (message.isFlagSet(Flag.NO_RELIABILITY)
                && message instanceof BytesMessage
                && message.getLength() <= DefaultNetwork.MAX_MESSAGE_BYTES
                && message.getArray() != null) {
            int offset = message.getOffset();
            listener.received(
                    Arrays.copyOfRange(message.getArray(), offset, offset + message.getLength()));
        }
    }
}

package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.nodes.ManualClock;
import io.epmesh.epmd.nodes.RecordingOwner;
import io.epmesh.epmd.nodes.Registrations;
import io.epmesh.epmd.nodes.Tables;
import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.ResponseCodec;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class NamesReplyTest {
    private final Registrations registrations = Tables.local(new ManualClock(1), 10, 0);
    private final NamesReply reply = new NamesReply(registrations);

    @Test
    void reply_isMadeAgainOnlyWhenNamesHaveChanged() {
        assertThat(names()).isEmpty();
        Registration a = register("a");
        Registration b = register("b");
        assertThat(names()).containsExactly("b", "a");
        assertThat(reply.at(4369).array()).isSameAs(reply.at(4369).array());
        registrations.release(a);
        assertThat(names()).containsExactly("b");
        registrations.release(b);
        assertThat(names()).isEmpty();
        assertThat(ResponseCodec.decodeNames(reply.at(4370)).epmdPort()).isEqualTo(4370);
    }

    private Registration register(String name) {
        return registrations.claimFreed(
                new Alive2(new NodeName(name), PortInfo.ofErlangNode(1)),
                InetAddress.getLoopbackAddress(),
                new RecordingOwner());
    }

    private Iterable<String> names() {
        return ResponseCodec.decodeNames(reply.at(4369)).names().stream()
                .map(each -> each.name().value())
                .toList();
    }
}

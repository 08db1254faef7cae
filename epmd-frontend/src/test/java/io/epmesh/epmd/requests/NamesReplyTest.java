package io.epmesh.epmd.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.nodes.SteppedTable;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.ResponseCodec;
import org.junit.jupiter.api.Test;

class NamesReplyTest {
    private final SteppedTable registrations = new SteppedTable();
    private final NamesReply reply = new NamesReply(registrations.table);

    @Test
    void reply_isCachedUntilNamesChange() {
        assertThat(names()).isEmpty();
        Registration a = registrations.register("a");
        Registration b = registrations.register("b");
        assertThat(names()).containsExactly("b", "a");
        assertThat(reply.at(4369).array()).isSameAs(reply.at(4369).array());
        registrations.release(a);
        assertThat(names()).containsExactly("b");
        registrations.release(b);
        assertThat(names()).isEmpty();
        assertThat(ResponseCodec.decodeNames(reply.at(4370)).epmdPort()).isEqualTo(4370);
    }

    private Iterable<String> names() {
        return ResponseCodec.decodeNames(reply.at(4369)).names().stream()
                .map(each -> each.name().value())
                .toList();
    }
}

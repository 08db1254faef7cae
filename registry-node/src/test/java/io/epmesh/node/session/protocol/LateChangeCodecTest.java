package io.epmesh.node.session.protocol;

import static io.epmesh.node.session.protocol.MeshCodecTest.frame;
import static io.epmesh.node.session.protocol.MeshCodecTest.golden;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LateChangeCodecTest {
    private static final Instant MADE = Instant.ofEpochMilli(0x010203040506L);

    @Test
    void addLate_golden_bothWays() throws IOException {
        assertGolden("add-late", new Request.AddLate("b@h2", Optional.of("db"), 8002, MADE));
    }

    @Test
    void removeLate_golden_bothWays() throws IOException {
        assertGolden("remove-late", new Request.RemoveLate("b@h2", MADE));
    }

    private static void assertGolden(String name, Request request) throws IOException {
        byte[] bytes = MeshCodec.encodeRequest(0x01020304L, request).encode();

        assertThat(bytes).isEqualTo(golden("request-" + name, bytes));
        assertThat(MeshCodec.decodeRequest(frame(bytes))).contains(request);
    }
}

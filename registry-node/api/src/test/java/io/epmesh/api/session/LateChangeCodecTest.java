package io.epmesh.api.session;

import io.epmesh.names.MappingValue;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LateChangeCodecTest {
    private static final Instant MADE = Instant.ofEpochMilli(0x010203040506L);

    @Test
    void addLate_golden_bothWays() throws IOException {
        CallTableTest.assertGolden(
                "add-late",
                Request.of(
                        MappingCalls.ADD_LATE,
                        new MappingCalls.AddLate(
                                new SentMapping(
                                        "b@h2",
                                        new MappingValue(Optional.of("db"), 8002, false, false)),
                                MADE)));
    }

    @Test
    void removeLate_golden_bothWays() throws IOException {
        CallTableTest.assertGolden(
                "remove-late",
                Request.of(MappingCalls.REMOVE_LATE, new MappingCalls.RemoveLate("b@h2", MADE)));
    }
}

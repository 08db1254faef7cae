package io.epmesh.api.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.api.session.MappingBatch.Change;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MappingBatchTest {
    private static final FullName A = FullName.parse("a@b");
    private static final MappingRequest ADDITION =
            new MappingRequest(
                    A,
                    new MappingValue(Optional.of("h"), 80, true, false),
                    Optional.of("10.0.0.1"),
                    Optional.of(new MappingTarget("10.0.0.2", Optional.empty())));

    @Test
    void request_golden_bothWays() throws IOException {
        FullName removed = FullName.parse("c@d");
        MappingBatch batch =
                new MappingBatch(List.of(Change.of(ADDITION), Change.removal(removed)));

        CallTableTest.assertGolden("batch", Request.of(MappingCalls.BATCH, batch));
        assertThat(batch.checked())
                .isEqualTo(new MappingEdits(List.of(ADDITION), List.of(removed)));
    }

    @Test
    void bytes_addUpToTheLengthOfTheFrame() {
        Change change = Change.of(ADDITION);
        byte[] frame =
                MappingCalls.BATCH.encodeRequest(1, new MappingBatch(List.of(change))).encode();

        assertThat(frame.length - Frame.LENGTH_BYTES - change.bytes())
                .isLessThanOrEqualTo(Frame.MAX_REQUEST - MappingBatch.MAX_BYTES);
    }

    @Test
    void emptyTooLongOrRepeated_isInvalid() {
        Change removal = Change.removal(A);
        assertInvalid(List.of(), "changes: 0");
        assertInvalid(Collections.nCopies(MappingBatch.MAX_CHANGES + 1, removal), "changes: 2001");
        assertInvalid(List.of(Change.of(ADDITION), removal), "a@b is given twice");
        assertInvalid(List.of(new Change("a", Optional.empty())), "node name");
    }

    private static void assertInvalid(List<Change> changes, String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(new MappingBatch(changes)::checked)
                .withMessageContaining(text);
    }
}

package io.epmesh.api.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MappingTargetCodecTest {
    private static final Optional<MappingTarget> TARGET =
            Optional.of(
                    new MappingTarget(
                            "::2",
                            Optional.of(
                                    new FollowedHost(
                                            "h2",
                                            Optional.of(MeshState.id(2)),
                                            Optional.empty(),
                                            Optional.of("::3")))));
    private static final String BYTES =
            "0003 3a3a32 01 0002 6832 01 0000000000000002 0000000000000102 00 01 0003 3a3a33"
                    .replace(" ", "");

    @Test
    void changeOfABatch_hasItsTargetLast() {
        MappingValue value = new MappingValue(Optional.empty(), 1, false, false);
        SentMapping put = new SentMapping("b@h2", value, Optional.of("::2"), TARGET);
        MappingBatch.Change change = new MappingBatch.Change("b@h2", Optional.of(put));
        FieldWriter out = new FieldWriter();
        MappingCodec.change(out, change);

        assertThat(out.toBytes().toString()).endsWith("00033a3a32" + "0001" + "00" + "01" + BYTES);
        assertThat(MappingCodec.change(new FieldReader(out.toBuffer()))).isEqualTo(change);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mapping_hasItsTargetAfterOverride(boolean override) {
        MappingEntry mapping =
                new MappingEntry(
                        FullName.parse("b@h2"),
                        new MappingValue(Optional.empty(), 1, override, false),
                        "::2",
                        Optional.empty(),
                        Instant.EPOCH,
                        List.of(),
                        TARGET.orElseThrow());
        FieldWriter out = new FieldWriter();
        MappingCodec.entry(out, mapping);

        assertThat(out.toBytes().toString())
                .endsWith("00000000" + (override ? "01" : "00") + BYTES + "00");
        assertThat(MappingCodec.entry(new FieldReader(out.toBuffer()))).isEqualTo(mapping);
    }
}

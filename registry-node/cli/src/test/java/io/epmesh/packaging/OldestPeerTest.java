package io.epmesh.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.SoftwareVersion;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OldestPeerTest {
    @Test
    void oldestPeer_isTheLastRelease() throws IOException {
        assertThat(SoftwareVersion.OLDEST_PEER).isEqualTo(Release.all().getLast().version());
        assertThat(SoftwareVersion.tooOld("h2", SoftwareVersion.OLDEST_PEER)).isEmpty();
        assertThat(SoftwareVersion.tooOld("h2", SoftwareVersion.text())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0.9.0, true",
        "0.9.10, true",
        "0.1.0-SNAPSHOT, true",
        "0.100.0, false",
        "100.0.0, false",
        "'', false",
        "unknown, false",
        "0.1.0-, false"
    })
    void tooOld_comparesNumbers_andPassesUnknownVersions(String version, boolean isTooOld) {
        assertThat(SoftwareVersion.tooOld("h2", version).isPresent()).isEqualTo(isTooOld);
    }
}

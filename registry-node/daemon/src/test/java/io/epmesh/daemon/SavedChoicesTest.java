package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedChoicesTest {
    @Test
    void restore_addressesOfAnEpmd_stayOnlyIfItWasEnded(@TempDir Path data) throws IOException {
        SavedChoices choices = new SavedChoices(data);
        Path file = Files.writeString(data.resolve("epmd-address"), "127.0.0.1\n");

        choices.restore(true);
        assertThat(file).hasContent("127.0.0.1");

        choices.restore(false);
        assertThat(file).doesNotExist();
    }
}

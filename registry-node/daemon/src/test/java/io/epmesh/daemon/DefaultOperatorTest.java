package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Operator;
import io.epmesh.base.system.ClientUser;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefaultOperatorTest {
    @TempDir private Path data;

    @Test
    void of_usersAreKnown_writesNoToken() {
        assertThat(DefaultOperator.of(true, data).hasToken()).isFalse();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void of_usersAreUnknown_needsTheTokenInTheDataDirectory() throws IOException {
        Operator operator = DefaultOperator.of(false, data);
        String token = Operator.read(data.resolve("operator")).token();

        assertThat(operator.refusal("", () -> ClientUser.UNKNOWN)).isPresent();
        assertThat(operator.refusal(token, () -> ClientUser.UNKNOWN)).isEmpty();
    }

    @Test
    void of_tokenCannotBeWritten_admitsNobody() {
        Operator operator = DefaultOperator.of(false, data.resolve("missing"));

        assertThat(operator.refusal("", () -> ClientUser.UNKNOWN)).isPresent();
    }
}

package io.epmesh.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

final class TimingTest {
    /// The timing run skips a test without `@Timed`, so its time limit would never be enforced.
    @Test
    void promised_isCalledOnlyFromTimedTests() {
        assertThat(
                        new ClassFileImporter()
                                .importPackages("io.epmesh.chaos")
                                .get(Timing.class)
                                .getMethodCallsToSelf())
                .filteredOn(call -> call.getName().equals("promised"))
                .extracting(JavaAccess::getOrigin)
                .isNotEmpty()
                .allMatch(test -> test.isAnnotatedWith(Timed.class), "is @Timed");
    }
}

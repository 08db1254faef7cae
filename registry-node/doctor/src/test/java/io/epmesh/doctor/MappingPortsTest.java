package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MappingPortsTest {
    private final FakeInspector inspector = new FakeInspector();

    @Test
    void check_onePortIsClosed_notesOnlyThatMapping() {
        inspector.open.add(FakeInspector.at("192.0.2.1", 1));
        assertThat(check(2))
                .containsExactly(
                        "n2@far does not answer this host at 192.0.2.1:2: Connection refused");
    }

    @Test
    void check_thousandsOfMappings_dialsTheNewest_andSaysSo() {
        assertThat(check(5000))
                .hasSize(7)
                .startsWith(
                        "n5000@far does not answer this host at 192.0.2.1:5000: Connection refused")
                .endsWith(
                        "further mappings that do not answer: 123",
                        "only the newest 128 of 5000 mappings were dialled");
    }

    private List<String> check(int count) {
        CheckResults results = new CheckResults();
        new MappingPorts(inspector, results)
                .check(
                        IntStream.rangeClosed(1, count)
                                .mapToObj(MappingPortsTest::mapping)
                                .toList(),
                        List.of());
        assertThat(results.all()).allMatch(CheckResult::isOk);
        return results.all().stream().map(CheckResult::text).toList();
    }

    private static MappingEntry mapping(int number) {
        return new MappingEntry(
                FullName.parse("n" + number + "@far"),
                new MappingValue(Optional.empty(), number, false, false),
                "192.0.2.1",
                Optional.empty(),
                Instant.ofEpochSecond(number),
                List.of(),
                new MappingTarget("192.0.2.1", Optional.empty()));
    }
}

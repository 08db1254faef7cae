package io.epmesh.chaos.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that `manual-sections.txt` lists only sections that exist and that tests use.
@Tag("pure")
final class SectionTest {
    @Test
    void everyListedSection_isUsedByAnotherClass() throws IOException {
        JavaClass section =
                new ClassFileImporter().importPackages("io.epmesh.chaos").get(Section.class);
        List<String> used =
                section.getFieldAccessesToSelf().stream()
                        .filter(access -> !access.getOriginOwner().equals(section))
                        .map(access -> access.getTarget().getName())
                        .distinct()
                        .toList();

        assertThat(Section.rows()).map(List::getFirst).containsExactlyInAnyOrderElementsOf(used);
    }

    @ParameterizedTest
    @EnumSource
    void read_anySection_hasSteps(Section section) throws IOException {
        assertThat(section.read().steps()).isNotEmpty();
    }
}

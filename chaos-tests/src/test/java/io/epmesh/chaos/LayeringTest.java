package io.epmesh.chaos;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("pure")
class LayeringTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter().importPackages("io.epmesh.chaos");

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /// Otherwise `bin/chaos --check` could not judge a run after its hosts are gone.
    @Test
    void verdicts_dependOnlyOnTheHistory() {
        noClasses()
                .that()
                .resideInAnyPackage("..check", "..history", "..report")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..hosts", "..nemesis", "..workloads")
                .check(CLASSES);
    }
}

package io.epmesh.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class LayeringTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    // After the phase package, the tests of other modules come as jars.
                    .withImportOption(it -> !it.contains("-tests.jar"))
                    .importPackages("io.epmesh.cli", "io.epmesh.doctor");

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void commands_useOnlyTheApi_unlessTheyRunAPeer() {
        noClasses()
                .that()
                .resideInAnyPackage("io.epmesh.cli..", "io.epmesh.doctor..")
                .and()
                .haveNameNotMatching(".*\\.(Epmesh|StartCommand|RunCommand)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.epmesh.core..",
                        "io.epmesh.daemon",
                        "io.epmesh.addon.http..",
                        "io.epmesh.addon.relay",
                        "io.epmesh.addon.relay.proxy")
                .check(CLASSES);
    }

    /// `shell` forwards a port, and `doctor` looks for cuts.
    @Test
    void commands_thatNeitherCutNorForward_knowNoRelay() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.epmesh.cli.partitions", "io.epmesh.doctor..")
                .and()
                .haveNameNotMatching(".*\\.(PeerRoutes|DoctorCommand)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.epmesh.addon.relay..")
                .check(CLASSES);
    }

    @Test
    void commands_knowNoNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.epmesh.doctor..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "org.jgroups..")
                .check(CLASSES);
    }
}

package io.epmesh.gossip.stack;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayeringTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("io.epmesh.gossip");

    @ParameterizedTest
    @CsvSource({
        "runtime, replica mappings wire journal entries membership status",
        "replica, entries mappings membership wire status",
        "entries, membership wire",
        "mappings, wire status",
        "membership, wire",
        "stack, jgroups discovery transport",
        "jgroups, discovery transport",
        "discovery, transport",
        "transport, ''",
        "wire, status",
        "journal, ''",
        "status, ''"
    })
    void package_usesOnlyThoseBelowIt(String name, String below) {
        String[] allowed =
                Arrays.stream((name + " " + below).split(" "))
                        .map(each -> "io.epmesh.gossip." + each)
                        .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage("io.epmesh.gossip." + name)
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.epmesh.gossip.*")
                                .and(resideOutsideOfPackages(allowed)))
                .check(CLASSES);
    }

    @Test
    void root_usesNoSubpackageAndDoesNoIo() {
        noClasses()
                .that()
                .resideInAPackage("io.epmesh.gossip")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.epmesh.gossip.*",
                        "java.io..",
                        "java.net..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.sql..")
                .check(CLASSES);
    }

    @Test
    void jgroups_outsideItsPackages_isNotUsed() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.epmesh.gossip.jgroups", "io.epmesh.gossip.stack")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.jgroups..")
                .check(CLASSES);
    }

    @Test
    void jgroups_inEachClassOfItsPackage_isUsed() {
        classes()
                .that()
                .resideInAPackage("io.epmesh.gossip.jgroups")
                .and()
                .areTopLevelClasses()
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.jgroups..")
                .check(CLASSES);
    }

    @Test
    void netty_inReplication_isNotUsed() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.epmesh.gossip.discovery",
                        "io.epmesh.gossip.jgroups",
                        "io.epmesh.gossip.transport")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(CLASSES);
    }

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}

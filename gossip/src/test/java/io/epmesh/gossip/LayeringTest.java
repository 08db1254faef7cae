package io.epmesh.gossip;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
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
                    .importPackages("io.epmesh");

    @ParameterizedTest
    @CsvSource({
        "runtime, replica mappings wire journal entries membership",
        "replica, entries mappings membership wire",
        "entries, membership wire",
        "mappings, wire",
        "membership, wire",
        "jgroups, transport",
        "transport, ''",
        "wire, ''",
        "journal, ''"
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
    void core_ofJGroupsAndNetty_knowsNothing() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.epmesh.gossip.jgroups", "io.epmesh.gossip.transport")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.jgroups..", "io.netty..")
                .check(CLASSES);
    }

    @Test
    void module_ofOtherModules_knowsNone() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.epmesh.node..", "io.epmesh.epmd..", "io.epmesh.relay..")
                .check(CLASSES);
    }

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}

package io.epmesh.epmd;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LayeringTest {
    @Test
    void frontEnd_hasNoCycles_andItsTableOfNodesIsPure() {
        JavaClasses frontEnd =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.epmesh.epmd");

        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(frontEnd);
        noClasses()
                .that()
                .resideInAPackage("io.epmesh.epmd.nodes")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                        "io.netty..",
                                        "java.io..",
                                        "java.nio.channels..",
                                        "java.nio.file..",
                                        "java.util.concurrent..")
                                .or(type(System.class))
                                .or(type(Thread.class)))
                .orShould()
                .callMethod(Instant.class, "now")
                .check(frontEnd);
    }
}

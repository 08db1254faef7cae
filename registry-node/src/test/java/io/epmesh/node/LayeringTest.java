package io.epmesh.node;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.epmesh.relay.Relay;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LayeringTest {
    private static final String ROOT = "io.epmesh.node";
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages(ROOT);

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(node..)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packages_dependOnlyOnLowerLayers() {
        mayKnow("disk");
        mayKnow("config");
        mayKnow("handshake");
        mayKnow("tls", "config", "handshake", "disk", "network");
        mayKnow("local", "config", "handshake");
        mayKnow("lookup", "config", "local");
        mayKnow("hosts", "disk", "local", "lookup");
        mayKnow("dns", "config", "disk", "hosts", "local", "lookup");
        mayKnow("cables", "report", "config", "local", "lookup", "mesh");
        mayKnow("mesh", "report", "config", "disk", "handshake", "local", "lookup");
        mayKnow(
                "adoption",
                "report",
                "config",
                "disk",
                "handshake",
                "local",
                "mesh",
                "session.client",
                "session.protocol");
        mayKnow("report", "disk");
        mayKnow("json", "config", "disk", "report");
        mayKnow("session.protocol", "config", "disk", "report");
        mayKnow("session.client", "config", "report", "session.protocol");
        mayKnow("session.server", "cables", "config", "mesh", "report", "session.protocol");
        mayKnow(
                "http",
                "json",
                "report",
                "cables",
                "config",
                "disk",
                "mesh",
                "session.server",
                "core",
                "local");
        mayKnow("network", "config", "disk", "local", "session.client", "session.protocol");
        mayKnow(
                "epmd",
                "adoption",
                "config",
                "handshake",
                "local",
                "lookup",
                "mesh",
                "session.server");
        mayKnow("log", "config", "json");
        mayKnow("metrics", "report", "cables", "config", "disk", "dns", "log", "mesh");
    }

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

    @Test
    void lookupPackage_usesNoIoOrConcurrency() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".lookup")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                        "io.netty.channel..",
                                        "java.nio.channels..",
                                        "java.nio.file..",
                                        "java.util.concurrent..")
                                .or(type(Relay.class)))
                .check(CLASSES);
    }

    @Test
    void registry_knowsNothingOfCutsAndCables() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".mesh", ROOT + ".local")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.epmesh.names.rules", ROOT + ".cables", "io.epmesh.relay..")
                .check(CLASSES);
    }

    /// Checks that a package uses only itself and the named packages of this module.
    private static void mayKnow(String name, String... others) {
        Set<String> allowed = new HashSet<>(Set.of(others));
        allowed.add(name);
        noClasses()
                .that()
                .resideInAPackage(ROOT + "." + name)
                .should()
                .dependOnClassesThat(
                        new DescribedPredicate<>("reside in another package than " + allowed) {
                            @Override
                            public boolean test(JavaClass other) {
                                String in = other.getPackageName();
                                return in.startsWith(ROOT)
                                        && (in.equals(ROOT)
                                                || !allowed.contains(
                                                        in.substring(ROOT.length() + 1)));
                            }
                        })
                .check(CLASSES);
    }
}

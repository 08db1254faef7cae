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
    void namesAndCuts_arePure() {
        noClasses()
                .that()
                .resideInAnyPackage("io.epmesh.node.naming..", "io.epmesh.node.cuts..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..",
                        "org.jgroups..",
                        "com.fasterxml..",
                        "java.nio.channels..",
                        "java.nio.file..",
                        "java.util.concurrent.locks..")
                .check(CLASSES);
        mayKnow("naming");
        mayKnow("cuts", "naming");
    }

    @Test
    void packages_knowOnlyThoseBelow() {
        mayKnow("tasks");
        mayKnow("kernel");
        mayKnow("disk");
        mayKnow("config", "kernel", "naming");
        mayKnow("handshake");
        mayKnow("tls", "config", "handshake", "disk", "kernel", "tasks");
        mayKnow("metrics", "kernel");
        mayKnow("local", "config", "handshake", "kernel", "naming");
        mayKnow("lookup", "config", "kernel", "local", "naming");
        mayKnow("dns", "config", "disk", "kernel", "local", "lookup", "naming", "tasks");
        mayKnow("cables", "config", "cuts", "kernel", "local", "lookup", "mesh", "naming", "tasks");
        mayKnow(
                "mesh",
                "config",
                "disk",
                "dns",
                "handshake",
                "kernel",
                "local",
                "lookup",
                "naming",
                "tasks");
        mayKnow(
                "adoption",
                "config",
                "disk",
                "handshake",
                "kernel",
                "local",
                "mesh",
                "session",
                "tasks",
                "tls");
        mayKnow("session", "cables", "config", "cuts", "disk", "mesh", "naming");
        mayKnow("http", "config", "cuts", "disk", "mesh", "metrics", "naming", "session");
        mayKnow("demo", "dns", "local");
        mayKnow("log", "config", "http", "naming");
        mayKnow(
                "doctor",
                "config",
                "cuts",
                "disk",
                "dns",
                "local",
                "handshake",
                "kernel",
                "mesh",
                "naming",
                "session",
                "tls");
    }

    @Test
    void resolver_opensNothing() {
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
                .resideInAnyPackage(ROOT + ".mesh", ROOT + ".naming", ROOT + ".local")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ROOT + ".cuts", ROOT + ".cables", "io.epmesh.relay..")
                .check(CLASSES);
    }

    @Test
    void commandLine_knowsNoNetty() {
        noClasses()
                .that()
                .resideInAPackage("io.epmesh.node.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "org.jgroups..")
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

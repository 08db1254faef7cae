package io.epmesh.daemon;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rules between the packages of `registry-node` that Maven's modules do not enforce.
class LayeringTest {
    private static final String ROOT = "io.epmesh.";
    private static final String[] PEER = {ROOT + "api..", ROOT + "core..", ROOT + "addon.."};
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    // After the phase package, the tests of other modules come as jars.
                    .withImportOption(it -> !it.contains("-tests.jar"))
                    .importPackages(ROOT + "api", ROOT + "core", ROOT + "addon", ROOT + "daemon");

    @Test
    void packages_haveNoCycles() {
        slices().matching("io.epmesh.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packages_dependOnlyOnLowerLayers() {
        mayKnow("api.disk");
        mayKnow("api.config");
        mayKnow("api.report", "api.disk");
        mayKnow("api.json", "api.config", "api.disk", "api.report");
        mayKnow("api.session", "api.config", "api.disk", "api.report");
        mayKnow("core.local", "api.config");
        mayKnow("core.lookup", "api.config", "core.local");
        mayKnow("core.mesh", "api.config", "api.disk", "api.report", "core.local", "core.lookup");
        mayKnow("core.adoption", "api..", "core.local", "core.mesh");
        mayKnow("core.session", "api..", "core.lookup", "core.mesh");
        mayKnow("core.network", "api.config", "api.disk", "api.session", "core.local");
        mayKnow(
                "core.epmd",
                "api.config",
                "core.adoption",
                "core.local",
                "core.lookup",
                "core.mesh",
                "core.session");
        mayKnow("core.log", "api.config", "api.json");
        mayKnow("addon.relay.rules");
        mayKnow("addon.relay.api", "api..", "addon.relay.rules");
        mayKnow("addon.relay.proxy", "core.lookup", "addon.relay.api", "addon.relay.rules");
        mayKnow("addon.dns..", "api.config", "api.disk", "core.local", "core.lookup");
        mayKnow("addon.tls", "api.config", "api.disk", "core.network");
        mayKnow(
                "addon.http..",
                "api..",
                "core..",
                "addon.dns",
                "addon.relay.api",
                "addon.relay.rules");
    }

    @Test
    void lookupPackage_usesNoIoOrConcurrency() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + "core.lookup")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                "io.netty.channel..",
                                "java.nio.channels..",
                                "java.nio.file..",
                                "java.util.concurrent.."))
                .check(CLASSES);
    }

    /// Checks that, of the peer's packages, a package uses only itself and the named ones.
    private static void mayKnow(String name, String... others) {
        String[] allowed =
                Stream.concat(Stream.of(name), Stream.of(others))
                        .map(it -> ROOT + it)
                        .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(ROOT + name)
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(PEER)
                                .and(DescribedPredicate.not(resideInAnyPackage(allowed))))
                .check(CLASSES);
    }
}

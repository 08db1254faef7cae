package io.epmesh.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that a test has the tag `integration` if it or its helpers start a process or a browser,
/// list the host's network interfaces, or need root.
final class IntegrationTagTest {
    private static final List<String> NEEDS =
            List.of(
                    "java.lang.ProcessBuilder.<init>",
                    "java.lang.Runtime.exec",
                    "java.net.NetworkInterface.",
                    "org.openqa.selenium.");

    private static JavaClasses tests;

    /// All tests of `chaos-tests` are integration tests, and those of `checks` run separately.
    static Stream<String> modules() throws IOException {
        return SourceTree.modules().stream()
                .filter(it -> Files.exists(it.resolve("src/test/java")))
                .map(it -> SourceTree.ROOT.relativize(it).toString())
                .filter(it -> !Set.of("chaos-tests", ".ci/checks", "examples/junit").contains(it));
    }

    /// Reads all modules together, because a test's helpers may be in another module.
    @BeforeAll
    static void readTests() throws IOException {
        List<Path> compiled = modules().map(IntegrationTagTest::compiled).toList();
        tests =
                ArchConfiguration.withThreadLocalScope(configuration -> {
                    configuration.setResolveMissingDependenciesFromClassPath(false);
                    return new ClassFileImporter().importPaths(compiled);
                });
    }

    private static Path compiled(String module) {
        return SourceTree.ROOT.resolve(module, "target", "checks", "test-classes");
    }

    @ParameterizedTest
    @MethodSource("modules")
    void testThatNeedsMoreThanAJdk_isRunByFailsafe(String module) {
        Path compiled = compiled(module);
        List<JavaMethod> methods =
                tests.stream()
                        .filter(it ->
                                Path.of(it.getSource().orElseThrow().getUri()).startsWith(compiled))
                        .flatMap(it -> it.getMethods().stream())
                        .toList();

        assertThat(methods).isNotEmpty();
        assertThat(methods.stream().filter(it -> (isTest(it) || isSetUp(it)) && lacksTag(it)))
                .as("tests that lack @Tag(\"integration\")")
                .isEmpty();
        assertThat(methods.stream().filter(IntegrationTagTest::isTest))
                .as("Failsafe looks at no other classes")
                .allMatch(it -> outermost(it.getOwner()).getName().endsWith("Test"));
    }

    @Test
    void processInAHelper_isFound() {
        @SuppressWarnings("UnusedMethod") // only analysed
        class Sample {
            Object indirect() {
                return Stream.generate(this::direct);
            }

            Object direct() {
                return new ProcessBuilder("erl");
            }
        }
        JavaClass sample = new ClassFileImporter().importClass(Sample.class);

        assertThat(needsMore(sample.getMethod("indirect"), new HashSet<>())).isTrue();
        assertThat(sample.getConstructors()).noneMatch(it -> needsMore(it, new HashSet<>()));
    }

    private static boolean isTest(JavaMethod method) {
        return method.getAnnotations().stream()
                .map(it -> it.getRawType().getName())
                .anyMatch(it -> it.endsWith("Test") || it.endsWith("TestFactory"));
    }

    private static boolean isSetUp(JavaMethod method) {
        return method.isAnnotatedWith(BeforeEach.class) || method.isAnnotatedWith(BeforeAll.class);
    }

    private static boolean lacksTag(JavaMethod method) {
        return !hasTag(method)
                && !hasTag(outermost(method.getOwner()))
                && needsMore(method, new HashSet<>());
    }

    /// Failsafe runs the tests with the tag `timing` too. Java puts several tags into a `Tags`.
    private static boolean hasTag(HasAnnotations<?> element) {
        Stream<Tag> several =
                element.tryGetAnnotationOfType(Tags.class).stream()
                        .flatMap(it -> Stream.of(it.value()));
        return Stream.concat(element.tryGetAnnotationOfType(Tag.class).stream(), several)
                .anyMatch(it -> Set.of("integration", "timing").contains(it.value()));
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(IntegrationTagTest::outermost).orElse(type);
    }

    private static boolean needsMore(JavaCodeUnit code, Set<JavaCodeUnit> seen) {
        if (!seen.add(code)) {
            return false;
        }
        // ArchUnit sees no string constants. A test that needs root skips itself by "user.name".
        boolean needsRoot =
                calls(code, "java.lang.System.getProperty")
                        && calls(code, "org.junit.jupiter.api.Assumptions.");
        return needsRoot
                || NEEDS.stream().anyMatch(it -> calls(code, it))
                || code.getAccessesFromSelf().stream()
                        .flatMap(it -> it.getTarget().resolveMember().stream())
                        .anyMatch(
                                it -> it instanceof JavaCodeUnit helper && needsMore(helper, seen));
    }

    private static boolean calls(JavaCodeUnit code, String prefix) {
        return code.getAccessesFromSelf().stream()
                .anyMatch(it -> it.getTarget().getFullName().startsWith(prefix));
    }
}

package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.Call;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Request;
import io.epmesh.core.session.SessionFixture;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks every [Call] constant of the program.
class CallsTest extends SessionFixture {
    private static final List<Named<Call<?, ?>>> CALLS =
            new ClassFileImporter()
                            .withImportOption(new ImportOption.DoNotIncludeTests())
                            .importPackages("io.epmesh")
                            .stream()
                            .flatMap(it -> it.getFields().stream())
                            .filter(it -> it.getRawType().isEquivalentTo(Call.class))
                            .filter(it -> it.getModifiers().contains(JavaModifier.STATIC))
                            .map(CallsTest::read)
                            .toList();

    CallsTest() {
        super(new FakeRelayMesh());
    }

    static List<Named<Call<?, ?>>> calls() {
        return CALLS;
    }

    @Test
    void types_areUnique_andTheirAnswersAreNoOtherFrames() {
        assertThat(CALLS.stream().map(it -> it.getPayload().type()))
                .contains(NameCalls.LIST.type(), CableCalls.CONNECT.type())
                .doesNotHaveDuplicates()
                .allSatisfy(type -> assertThat(type).isBetween(1, 123));
    }

    /// The empty body may be malformed, but only a type without a handler is unknown.
    @ParameterizedTest
    @MethodSource("calls")
    void call_hasAHandler(Call<?, ?> call) {
        welcome();
        in(new Frame(call.type(), 1, ByteBuffer.allocate(0)));

        Frame answer = read();
        if (answer.type() == Frame.ERROR) {
            assertThat(Failure.decode(answer).code()).isEqualTo(ErrorCode.MALFORMED.number());
        } else {
            assertThat(answer.type()).isEqualTo(128 + call.type());
        }
    }

    @Test
    void request_isDecodedBeforeItsRightsAreChecked() {
        local = false;
        welcome();
        in(new Frame(MappingCalls.REMOVE.type(), 1, ByteBuffer.allocate(0)));

        assertThat(failure(read(), 1).code()).isEqualTo(ErrorCode.MALFORMED.number());
    }

    @Test
    void rights_areCheckedBeforeTheBarrier() {
        local = false;
        mesh.caughtUp = new CompletableFuture<>();
        welcome();
        send(1, Request.of(MappingCalls.REMOVE, "no full name"));

        assertThat(failure(read(), 1).code()).isEqualTo(ErrorCode.NOT_ALLOWED.number());
    }

    @Test
    void arguments_areValidatedAfterTheBarrier() {
        CompletableFuture<Optional<Staleness>> caughtUp = new CompletableFuture<>();
        mesh.caughtUp = caughtUp;
        welcome();
        send(1, Request.of(MappingCalls.REMOVE, "no full name"));
        assertThat(channel.outboundMessages()).isEmpty();

        caughtUp.complete(Optional.empty());
        channel.runPendingTasks();

        assertThat(failure(read(), 1).code()).isEqualTo(ErrorCode.BAD_ARGUMENT.number());
    }

    private static Named<Call<?, ?>> read(JavaField field) {
        try {
            return Named.of(field.getFullName(), (Call<?, ?>) field.reflect().get(null));
        } catch (IllegalAccessException e) {
            throw new AssertionError("a call must be a public constant", e);
        }
    }
}

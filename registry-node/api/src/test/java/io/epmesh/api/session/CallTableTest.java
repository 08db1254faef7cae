package io.epmesh.api.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.base.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The tests that each request and answer in a subclass's tables must pass. A key names the golden
/// file.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class CallTableTest {
    private final Map<String, Request> requests;
    private final Map<String, Answered> answers;

    /// An answer to a call.
    public record Answered(Call<?, ?> call, Object answer, LongFunction<Frame> encoder) {
        public static <A> Answered of(Call<?, A> call, A answer) {
            return new Answered(call, answer, number -> call.encodeAnswer(number, answer));
        }

        static Answered failed(Call<?, ?> call, Failure failure) {
            return new Answered(call, failure, failure::encode);
        }

        Object decode(Frame frame) {
            return Request.answer(call, frame);
        }
    }

    protected CallTableTest(Map<String, Request> requests, Map<String, Answered> answers) {
        this.requests = requests;
        this.answers = answers;
    }

    /// Whether an answer without its last `missing` bytes is a whole answer of the previous
    /// release.
    protected boolean isOlderAnswer(String name, int missing) {
        return false;
    }

    /// The same as [#isOlderAnswer], for a request.
    protected boolean isOlderRequest(String name, int missing) {
        return false;
    }

    protected List<String> requests() {
        return List.copyOf(requests.keySet());
    }

    protected List<String> answers() {
        return List.copyOf(answers.keySet());
    }

    @ParameterizedTest
    @MethodSource("requests")
    protected void request_golden_bothWays(String name) throws IOException {
        assertGolden(name, requireNonNull(requests.get(name)));
    }

    @ParameterizedTest
    @MethodSource("answers")
    protected void answer_golden_bothWays(String name) throws IOException {
        assertGolden(name, requireNonNull(answers.get(name)));
    }

    @ParameterizedTest
    @MethodSource("answers")
    protected void decodeAnswer_cutAnywhere_isMalformed(String name) {
        Answered answered = requireNonNull(answers.get(name));
        Frame whole = answered.encoder().apply(1);
        for (int length = 0; length < whole.body().remaining(); length++) {
            Frame cut = new Frame(whole.type(), 1, whole.body().duplicate().limit(length).slice());
            if (!isOlderAnswer(name, whole.body().remaining() - length)) {
                assertThatExceptionOfType(MalformedException.class)
                        .isThrownBy(() -> answered.decode(cut));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    protected void decodeRequest_cutAnywhere_isMalformed(String name) {
        Request request = requireNonNull(requests.get(name));
        Frame whole = request.encode(1);
        for (int length = 0; length < whole.body().remaining(); length++) {
            Frame cut = new Frame(whole.type(), 1, whole.body().duplicate().limit(length).slice());
            if (isOlderRequest(name, whole.body().remaining() - length)) {
                assertThat(request.call().decodeRequest(cut)).isEqualTo(request.arguments());
            } else {
                assertThatExceptionOfType(MalformedException.class)
                        .isThrownBy(() -> request.call().decodeRequest(cut));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("answers")
    protected void decodeAnswer_fieldsOfALaterVersion_areIgnored(String name) {
        Answered answered = requireNonNull(answers.get(name));
        Frame whole = answered.encoder().apply(1);
        ByteBuffer longer =
                ByteBuffer.allocate(whole.body().remaining() + 3).put(whole.body().duplicate());

        assertThat(answered.decode(new Frame(whole.type(), 1, longer.rewind())))
                .isEqualTo(answered.answer());
    }

    public static void assertGolden(String name, Request request) throws IOException {
        byte[] bytes = request.encode(0x01020304L).encode();

        assertThat(bytes).isEqualTo(golden("request-" + name, bytes));
        assertThat(request.call().decodeRequest(frame(bytes))).isEqualTo(request.arguments());
    }

    public static void assertGolden(String name, Answered answered) throws IOException {
        byte[] bytes = answered.encoder().apply(0xfffffffeL).encode();

        assertThat(bytes).isEqualTo(golden("answer-" + name, bytes));
        assertThat(frame(bytes).request()).isEqualTo(0xfffffffeL);
        assertThat(answered.decode(frame(bytes))).isEqualTo(answered.answer());

        // That directory has the answers which the previous release writes with other bytes.
        String previous = "previous/answer-" + name;
        if (CallTableTest.class.getResource("/golden/session/" + previous + ".hex") != null) {
            assertThat(answered.decode(frame(golden(previous, bytes))))
                    .isEqualTo(answered.answer());
        }
    }

    public static Frame frame(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        assertThat(buffer.getInt()).isEqualTo(buffer.remaining());
        return Frame.decode(buffer);
    }

    /// Reads a golden file: hex digits with white space between, and comments after `#`.
    public static byte[] golden(String name, byte[] actual) throws IOException {
        String file = "/golden/session/" + name + ".hex";
        try (InputStream in = CallTableTest.class.getResourceAsStream(file)) {
            assertThat(in)
                    .withFailMessage("%s is missing; bytes: %s", file, hex(actual))
                    .isNotNull();
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return HexFormat.of().parseHex(text.replaceAll("#.*", "").replaceAll("\\s", ""));
        }
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}

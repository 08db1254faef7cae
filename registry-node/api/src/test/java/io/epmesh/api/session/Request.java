package io.epmesh.api.session;

import java.util.function.LongFunction;

/// A call with its arguments, so that a test can keep requests of different calls in one variable.
public record Request(Call<?, ?> call, Object arguments, LongFunction<Frame> encoder) {
    public static <Q> Request of(Call<Q, ?> call, Q arguments) {
        return new Request(call, arguments, number -> call.encodeRequest(number, arguments));
    }

    public static Request of(Call<Nothing, ?> call) {
        return of(call, Nothing.NOTHING);
    }

    public Frame encode(long number) {
        return encoder.apply(number);
    }

    /// Decodes a frame that answers a call: its value, a [Failure], or a warning.
    public static Object answer(Call<?, ?> call, Frame frame) {
        return switch (frame.type()) {
            case Frame.ERROR -> Failure.decode(frame);
            case Frame.WARNING -> MeshCodec.decodeWarning(frame);
            default -> call.decodeAnswer(frame);
        };
    }
}

package io.epmesh.api.session;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;

/// The answer to a request that has failed. A newer peer may send a code that this version does not
/// know.
///
/// @param code the number of an [ErrorCode]
/// @param definite whether the request certainly had no effect
/// @param text one sentence for people
public record Failure(int code, boolean definite, String text) {
    public static Failure of(ErrorCode code, String text) {
        return new Failure(code.number(), code.definite(), text);
    }

    public static Failure decode(Frame frame) {
        FieldReader in = frame.fields(Frame.ERROR);
        return new Failure(in.u16("code"), in.bool("definite"), in.string("text"));
    }

    public Frame encode(long number) {
        FieldWriter out = new FieldWriter().u16(code).bool(definite).string(text);
        return new Frame(Frame.ERROR, number, out.toBuffer());
    }
}

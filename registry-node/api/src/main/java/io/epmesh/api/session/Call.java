package io.epmesh.api.session;

import java.util.function.Predicate;

/// The definition of one request of a session, which client and peer share. Each call is a constant
/// in a class named after its subject, such as [MappingCalls].
///
/// The peer decodes a request, checks the rights, waits for the barrier, and only then validates
/// the arguments. A request's codec therefore returns them unchecked.
///
/// @param <Q> the arguments of the request
/// @param <A> the answer, or one part of it
/// @param type the number in the request's frame, 1..121
/// @param rights the least rights with which a session may send the request
/// @param needsBarrier whether the answer depends on other peers' writes, so that the peer must
///   catch up with them first
public record Call<Q, A>(
        int type, Rights rights, Predicate<Q> needsBarrier, Codec<Q> request, Codec<A> answer) {

    /// Defines a call that does not wait for the barrier.
    public static <Q, A> Call<Q, A> of(int type, Rights rights, Codec<Q> request, Codec<A> answer) {
        return new Call<>(type, rights, _ -> false, request, answer);
    }

    public Call<Q, A> afterBarrier() {
        return afterBarrierIf(_ -> true);
    }

    public Call<Q, A> afterBarrierIf(Predicate<Q> condition) {
        return new Call<>(type, rights, condition, request, answer);
    }

    public Frame encodeRequest(long number, Q arguments) {
        return new Frame(type, number, request.encode(arguments));
    }

    public Q decodeRequest(Frame frame) {
        return request.reader().apply(frame.fields(type));
    }

    public Frame encodeAnswer(long number, A value) {
        return new Frame(Frame.ANSWER + type, number, answer.encode(value));
    }

    public A decodeAnswer(Frame frame) {
        return answer.reader().apply(frame.fields(Frame.ANSWER + type));
    }
}

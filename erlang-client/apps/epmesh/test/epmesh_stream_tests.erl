%% Tests two ends of an epmesh_stream over simulated connections (cables) that can break at any
%% byte, even while the stream resumes.
-module(epmesh_stream_tests).

-include_lib("eunit/include/eunit.hrl").

-define(SEEDS, 300).
-define(STEPS, 300).

%% wire: what this end has written to its cable, as the relay passes it on.
-record(side, {
    stream,
    cable = 0,
    chunks = epmesh_chunks:new(),
    wire = <<>>,
    sent = <<>>,
    got = <<>>,
    taken = 0,
    has_ended = false
}).

stream_brokenAtAnyByte_deliversEachByteOnce_test() ->
    ?assertEqual(none, first_failure()).

mutants_areCaught_test_() ->
    Mutants = [
        {"drop(From - Acked, S#stream.kept)", "S#stream.kept"},
        {"phase = resuming, partial = <<>>,", "phase = resuming,"},
        {"[Again, ?END]", "Again"},
        {"binary_part(First, Count,", "binary_part(First, 0,"}
    ],
    Seeds = fun first_failure/0,
    [
        {Old, ?_assertMatch({seed, _, _}, epmesh_mutant:with(epmesh_stream, Old, New, Seeds))}
     || {Old, New} <- Mutants
    ].

read_beyondTheWindowOrThePositions_isMalformed_test() ->
    New = epmesh_stream:new(),
    {_, Resuming} = epmesh_stream:resume(New),
    Status = fun(Bytes, Stream) -> element(1, epmesh_stream:read([Bytes], Stream)) end,
    ?assertEqual(more, Status(<<1, (epmesh_stream:window()):32>>, New)),
    ?assertEqual(malformed, Status(<<1, (epmesh_stream:window() + 1):32>>, New)),
    [?assertEqual(malformed, Status(Bytes, New)) || Bytes <- [<<2, 1:64>>, <<3, 0:64>>, <<9>>]],
    [?assertEqual(malformed, Status(Bytes, Resuming)) || Bytes <- [<<3, 1:64>>, <<1, 1:32>>]].

%% Under a bandwidth limit, the resent data can take minutes, while the other end's window is full.
resume_afterALostAck_repeatsItBeforeTheData_test() ->
    {Data, Other} = epmesh_stream:send(<<"question">>, epmesh_stream:new()),
    {more, _, [], Received} = epmesh_stream:read([iolist_to_binary(Data)], epmesh_stream:new()),
    {_LostData, Sent} = epmesh_stream:send(<<"answer">>, Received),
    {_LostAck, Acknowledged} = epmesh_stream:heartbeat(0, Sent),
    {Own, Resuming} = epmesh_stream:resume(Acknowledged),
    {Continue, OtherResuming} = epmesh_stream:resume(Other),
    {more, [], Reply, _} = epmesh_stream:read([iolist_to_binary(Continue)], Resuming),
    [Before, _] = binary:split(iolist_to_binary([Own, Reply]), <<"answer">>),
    {more, [], _, Freed} = epmesh_stream:read([Before], OtherResuming),
    ?assertEqual(0, epmesh_stream:unacknowledged(Freed)).

chunks_byteByByte_endAtTheNotice_test() ->
    Read = fun(Byte, {Before, Reader}) ->
        {Pieces, Next} = epmesh_chunks:read(<<Byte>>, Reader),
        {iolist_to_binary([Before | Pieces]), Next}
    end,
    [
        ?assertEqual({<<"ab">>, Notice}, lists:foldl(Read, {<<>>, epmesh_chunks:new()}, Bytes))
     || {Code, Notice} <- [{0, closed}, {-1, reset}, {-2, lost}],
        Bytes <- [binary_to_list(<<2:32, "ab", Code:32, 1:32, "c">>)]
    ].

hmac_equalsThatOfCrypto_test() ->
    {ok, {Key, Message}} = epmesh_stream_auth:new_key(),
    ?assertEqual(crypto:mac(hmac, md5, Key, Message), epmesh_hmac:md5(Key, Message)).

first_failure() ->
    first_failure(1).

first_failure(Seed) when Seed > ?SEEDS ->
    none;
first_failure(Seed) ->
    _ = rand:seed(exsss, Seed),
    try run() of
        ok -> first_failure(Seed + 1)
    catch
        error:Reason -> {seed, Seed, Reason}
    end.

run() ->
    New = #side{stream = epmesh_stream:new()},
    {A, B} = settle(steps([send, send], ?STEPS, {New, New})),
    ?assertEqual({A#side.sent, B#side.sent}, {B#side.got, A#side.got}),
    ?assertEqual([0, 0], [epmesh_stream:unacknowledged(Side#side.stream) || Side <- [A, B]]),
    {C, D} = steps([send], 20, {A, B}),
    Finished = write(epmesh_stream:finish(C#side.stream), C),
    {_, Last} = settle(steps([], 20, {Finished, D})),
    ?assertEqual({true, C#side.sent}, {Last#side.has_ended, Last#side.got}).

steps(_More, 0, Sides) ->
    Sides;
steps(More, Count, Sides) ->
    Step = pick([read, read, read, read, follow, follow, ack, ping, break, dial | More]),
    Next =
        case rand:uniform(2) of
            1 -> step(Step, Sides);
            2 -> swap(step(Step, swap(Sides)))
        end,
    steps(More, Count - 1, Next).

settle(Sides) ->
    Both = fun(Step, Now) -> swap(step(Step, swap(step(Step, Now)))) end,
    Steps = [follow, read_all, read_all, ack_all, read_all],
    lists:foldl(Both, step(dial, Sides), Steps).

step(send, {#side{stream = Stream, sent = Sent} = A, B}) ->
    Bytes = <<<<(rand:uniform(256))>> || _ <- lists:seq(1, rand:uniform(20))>>,
    {write(epmesh_stream:send(Bytes, Stream), A#side{sent = <<Sent/binary, Bytes/binary>>}), B};
step(read, {A, #side{wire = Wire} = B}) ->
    read(pick([byte_size(Wire), up_to(byte_size(Wire))]), A, B);
step(read_all, {A, B}) ->
    read(byte_size(B#side.wire), A, B);
step(ack, {#side{got = Got, taken = Taken} = A, B}) ->
    {ack(pick([acknowledge, heartbeat]), up_to(byte_size(Got) - Taken), A), B};
step(ack_all, {A, B}) ->
    {ack(heartbeat, 0, A), B};
step(ping, {A, B}) ->
    {write(epmesh_stream:ping(A#side.stream), A), B};
step(break, {A, B}) ->
    {A#side{stream = epmesh_stream:break(A#side.stream)}, B};
step(dial, {A, B}) ->
    {change(max(A#side.cable, B#side.cable) + 1, A), B};
step(follow, {A, B}) when A#side.cable < B#side.cable ->
    {change(B#side.cable, A), B};
step(follow, Sides) ->
    Sides.

ack(Function, Held, #side{stream = Stream, got = Got} = A) ->
    write(epmesh_stream:Function(Held, Stream), A#side{taken = byte_size(Got) - Held}).

change(Cable, A) ->
    Changed = A#side{cable = Cable, wire = <<>>, chunks = epmesh_chunks:new()},
    write(epmesh_stream:resume(A#side.stream), Changed).

read(Count, #side{stream = Stream, has_ended = HasEnded} = A, B) ->
    IsBroken = epmesh_stream:phase(Stream) =:= broken,
    case A#side.cable =/= B#side.cable orelse HasEnded orelse IsBroken of
        true ->
            {A, B};
        false ->
            {Bytes, Rest} = split_binary(B#side.wire, Count),
            {Pieces, Chunks} = epmesh_chunks:read(Bytes, A#side.chunks),
            {Status, Data, Reply, Next} = epmesh_stream:read(Pieces, Stream),
            ?assertNotEqual(malformed, Status),
            Got = iolist_to_binary([A#side.got | Data]),
            Read = A#side{chunks = Chunks, got = Got, has_ended = Status =:= ended},
            {write({Reply, Next}, Read), B#side{wire = Rest}}
    end.

write({Bytes, Stream}, #side{wire = Wire} = A) ->
    A#side{stream = Stream, wire = iolist_to_binary([Wire | chunks(iolist_to_binary(Bytes))])}.

chunks(<<>>) ->
    [];
chunks(Bytes) ->
    {Chunk, Rest} = split_binary(Bytes, rand:uniform(byte_size(Bytes))),
    [<<(byte_size(Chunk)):32>>, Chunk | chunks(Rest)].

swap({A, B}) -> {B, A}.

pick(Choices) -> lists:nth(rand:uniform(length(Choices)), Choices).

up_to(Max) -> rand:uniform(Max + 1) - 1.

keepsOnlyTicks_tellsTicksFromMessages_test() ->
    Send = fun(Bytes, Stream) -> element(2, epmesh_stream:send(Bytes, Stream)) end,
    Check = fun(Writes) ->
        epmesh_stream:keeps_only_ticks(lists:foldl(Send, epmesh_stream:new(), Writes))
    end,
    Tls = fun(Size) -> <<23, 3, 3, Size:16, 7:Size/unit:8>> end,
    ?assert(Check([<<0:32>>, <<0:64>>])),
    ?assert(Check([Tls(21), Tls(28)])),
    ?assertNot(Check([<<0:32>>, <<0:32, 1:32, 0>>])),
    ?assertNot(Check([Tls(21), Tls(40)])).

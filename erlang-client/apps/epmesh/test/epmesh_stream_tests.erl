%% Two ends of a stream over cables that break at any byte, also while they resume.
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
    ?assertEqual(none, first_failure(epmesh_stream, 1)).

mutants_areCaught_test_() ->
    Mutants = [
        {"drop(From - Acked, S#stream.kept)", "S#stream.kept"},
        {"phase = resuming, partial = <<>>,", "phase = resuming,"},
        {"[Again, ?END]", "Again"},
        {"binary_part(First, Count,", "binary_part(First, 0,"}
    ],
    [
        {Old, ?_assertMatch({seed, _, _}, first_failure(mutant(Old, New), 1))}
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
    {ok, {Key, Message}} = epmesh_opening:new_key(),
    ?assertEqual(crypto:mac(hmac, md5, Key, Message), epmesh_opening:hmac(Key, Message)).

first_failure(_Core, Seed) when Seed > ?SEEDS ->
    none;
first_failure(Core, Seed) ->
    _ = rand:seed(exsss, Seed),
    try run(Core) of
        ok -> first_failure(Core, Seed + 1)
    catch
        error:Reason -> {seed, Seed, Reason}
    end.

run(Core) ->
    New = #side{stream = Core:new()},
    {A, B} = settle(Core, steps(Core, [send, send], ?STEPS, {New, New})),
    ?assertEqual({A#side.sent, B#side.sent}, {B#side.got, A#side.got}),
    ?assertEqual([0, 0], [Core:unacknowledged(Side#side.stream) || Side <- [A, B]]),
    {C, D} = steps(Core, [send], 20, {A, B}),
    Finished = write(Core:finish(C#side.stream), C),
    {_, Last} = settle(Core, steps(Core, [], 20, {Finished, D})),
    ?assertEqual({true, C#side.sent}, {Last#side.has_ended, Last#side.got}).

steps(_Core, _More, 0, Sides) ->
    Sides;
steps(Core, More, Count, Sides) ->
    Step = pick([read, read, read, read, follow, follow, ack, ping, break, dial | More]),
    Next =
        case rand:uniform(2) of
            1 -> step(Core, Step, Sides);
            2 -> swap(step(Core, Step, swap(Sides)))
        end,
    steps(Core, More, Count - 1, Next).

settle(Core, Sides) ->
    Both = fun(Step, Now) -> swap(step(Core, Step, swap(step(Core, Step, Now)))) end,
    Steps = [follow, read_all, read_all, ack_all, read_all],
    lists:foldl(Both, step(Core, dial, Sides), Steps).

step(Core, send, {#side{stream = Stream, sent = Sent} = A, B}) ->
    Bytes = <<<<(rand:uniform(256))>> || _ <- lists:seq(1, rand:uniform(20))>>,
    {write(Core:send(Bytes, Stream), A#side{sent = <<Sent/binary, Bytes/binary>>}), B};
step(Core, read, {A, #side{wire = Wire} = B}) ->
    read(Core, pick([byte_size(Wire), up_to(byte_size(Wire))]), A, B);
step(Core, read_all, {A, B}) ->
    read(Core, byte_size(B#side.wire), A, B);
step(Core, ack, {#side{got = Got, taken = Taken} = A, B}) ->
    {ack(Core, pick([acknowledge, heartbeat]), up_to(byte_size(Got) - Taken), A), B};
step(Core, ack_all, {A, B}) ->
    {ack(Core, heartbeat, 0, A), B};
step(Core, ping, {A, B}) ->
    {write(Core:ping(A#side.stream), A), B};
step(Core, break, {A, B}) ->
    {A#side{stream = Core:break(A#side.stream)}, B};
step(Core, dial, {A, B}) ->
    {change(Core, max(A#side.cable, B#side.cable) + 1, A), B};
step(Core, follow, {A, B}) when A#side.cable < B#side.cable ->
    {change(Core, B#side.cable, A), B};
step(_Core, follow, Sides) ->
    Sides.

ack(Core, Function, Held, #side{stream = Stream, got = Got} = A) ->
    write(Core:Function(Held, Stream), A#side{taken = byte_size(Got) - Held}).

change(Core, Cable, A) ->
    Changed = A#side{cable = Cable, wire = <<>>, chunks = epmesh_chunks:new()},
    write(Core:resume(A#side.stream), Changed).

read(Core, Count, #side{stream = Stream, has_ended = HasEnded} = A, B) ->
    case A#side.cable =/= B#side.cable orelse HasEnded orelse Core:phase(Stream) =:= broken of
        true ->
            {A, B};
        false ->
            {Bytes, Rest} = split_binary(B#side.wire, Count),
            {Pieces, Chunks} = epmesh_chunks:read(Bytes, A#side.chunks),
            {Status, Data, Reply, Next} = Core:read(Pieces, Stream),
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

up_to(Most) -> rand:uniform(Most + 1) - 1.

%% Loads the core with one piece of its source replaced.
mutant(Old, New) ->
    Client = filename:join(epmesh_tree:root(), "erlang-client"),
    {ok, Source} = file:read_file(filename:join(Client, "apps/epmesh/src/epmesh_stream.erl")),
    Renamed = string:replace(Source, "(epmesh_stream)", "(epmesh_stream_mutant)"),
    [Before, After] = string:split(iolist_to_binary(Renamed), Old, all),
    File = filename:join(epmesh_world:tests(), "epmesh_stream_mutant.source"),
    ok = file:write_file(File, [Before, New, After]),
    {ok, Forms} = epp:parse_file(File, []),
    {ok, Module, Code} = compile:forms(Forms),
    _ = code:purge(Module),
    {module, Module} = code:load_binary(Module, File, Code),
    Module.

%% Each test drives one end of a stream, which is a pair of its epmesh_stream and its
%% epmesh_heartbeat.
-module(epmesh_heartbeat_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ACK(Position), <<2, Position:64>>).
-define(DATA(Bytes), <<1, (byte_size(Bytes)):32, Bytes/binary>>).

olderStream_acksEachSecond_andAlwaysExpectsBytes_test() ->
    {Actions, End} = ticks(4, {epmesh_stream:new(), epmesh_heartbeat:new(caller, 0)}),
    Silent = {tick, false},
    ?assertEqual([[Silent], [Silent, ack], [Silent], [Silent, ack]], Actions),
    ?assertNot(is_idle(End)).

quietStream_withoutTraffic_isIdle_test() ->
    {Actions, End} = ticks(2, quiet(caller)),
    ?assertEqual([[{tick, true}], [{tick, true}]], Actions),
    ?assert(is_idle(End)).

sentData_expectsBytesUntilAllIsAcknowledged_test() ->
    {Stream, Heartbeat} = quiet(target),
    {_, Sent} = epmesh_stream:send(<<"message">>, Stream),
    %% The first tick has bytes, and during the next two the other end may delay its ack.
    {Waiting, Partly} = ticks(5, read(?ACK(3), 0, {Sent, Heartbeat})),
    ?assertEqual([[{tick, IsHeard}] || IsHeard <- [true, true, true, false, false]], Waiting),
    ?assertNot(is_idle(Partly)),
    ?assert(is_idle(read(?ACK(7), 0, Partly))).

distributionTick_isAcknowledgedOnce_test() ->
    Received = read(?DATA(<<0:32>>), 0, quiet(caller)),
    ?assertNot(is_idle(Received)),
    {Actions, End} = ticks(1, Received),
    ?assertEqual([[{tick, true}, ack]], Actions),
    ?assert(is_idle(End)).

ack_waitsForDataToCarryIt_onlyAfterThisEndHasSentAMessage_test() ->
    AckTicks = fun(Sent) ->
        {Stream, Heartbeat} = quiet(target),
        Tick = fun(_, End) -> ticks(1, read(?DATA(<<"message">>), 0, End)) end,
        Start = {Stream, epmesh_heartbeat:sent(Sent, Heartbeat)},
        {Ticks, _} = lists:mapfoldl(Tick, Start, lists:seq(1, 4)),
        [N || {N, [[_, ack]]} <- lists:zip(lists:seq(1, 4), Ticks)]
    end,
    ?assertEqual([2, 3, 4], AckTicks(<<"message">>)),
    ?assertEqual([2, 3, 4], AckTicks(<<0:8000>>)),
    ?assertEqual([1, 2, 3, 4], AckTicks(<<0:32>>)).

ack_longAfterThisEndHasSentAMessage_comesAtTheNextTick_test() ->
    {Stream, Heartbeat} = quiet(target),
    Sent = {Stream, epmesh_heartbeat:sent(<<"message">>, Heartbeat)},
    ?assertNot(is_idle(Sent)),
    {_, Idle} = ticks(2, Sent),
    ?assert(is_idle(Idle)),
    ?assertMatch({[[_, ack]], _}, ticks(1, read(?DATA(<<"message">>), 0, Idle))).

targetsMessages_stop_callerChecksTheCable_test() ->
    {[_, _, Third], Pinged} = ticks(3, read(?DATA(<<"message">>), 0, quiet(caller))),
    ?assertEqual([{tick, true}, {pinged, false}, ping], Third),
    ?assertMatch({[[{tick, false}]], _}, ticks(1, Pinged)),
    ?assert(is_idle(read(?ACK(0), 0, Pinged))).

probe_unansweredAtTheNextTick_isLateOnce_test() ->
    {Probe, Probed} = probe(turn, 0, quiet(caller)),
    ?assertEqual([{pinged, false}, ping], Probe),
    ?assertMatch({[[{tick, false}, late], [{tick, false}]], _}, ticks(2, Probed)),
    ?assertMatch({[[{tick, true}]], _}, ticks(1, read(?ACK(0), 1, Probed))).

turn_afterRecentBytes_isSkippedOnlyByATarget_test() ->
    Heard = fun(Role) -> read(?ACK(0), 0, quiet(Role)) end,
    ?assert(pings(turn, 1, Heard(caller))),
    ?assertEqual([false, true], [pings(turn, Now, Heard(target)) || Now <- [900, 990]]).

suspicion_ofAStreamThatChecksItself_isSkipped_test() ->
    ?assert(pings(suspicion, 0, quiet(caller))),
    ?assertNot(pings(suspicion, 0, element(2, probe(turn, 0, quiet(caller))))),
    ?assertNot(pings(suspicion, 0, read(?DATA(<<"message">>), 0, quiet(caller)))).

unansweredPing_makesTheStreamSilentAtTheThirdTick_test() ->
    Status = fun(Events) ->
        Step = fun(Event, Resume) -> element(2, epmesh_cable_choice:step(Event, 0, Resume)) end,
        New = epmesh_cable_choice:new(cable, false),
        epmesh_cable_choice:status(lists:foldl(Step, New, [ping_sent, ping_answered | Events]))
    end,
    Two = [{tick, false}, {tick, false}],
    ?assertEqual(flows, Status([{pinged, false} | Two])),
    ?assertEqual(silent, Status([{pinged, false}, {tick, false} | Two])),
    ?assertEqual(flows, Status(Two ++ [{pinged, true} | Two])),
    ?assertEqual(silent, Status(Two ++ [{pinged, false} | Two])).

quietFrame_lostWithItsCable_isRepeated_test() ->
    {_Lost, Target} = epmesh_stream:quiet(epmesh_stream:new()),
    {Again, _} = epmesh_stream:resume(epmesh_stream:break(Target)),
    {_, Caller} = epmesh_stream:resume(epmesh_stream:break(epmesh_stream:new())),
    {more, [], _, Resumed} = epmesh_stream:read([iolist_to_binary(Again)], Caller),
    ?assert(epmesh_stream:is_quiet(Resumed)).

quiet(Role) ->
    {element(2, epmesh_stream:quiet(epmesh_stream:new())), epmesh_heartbeat:new(Role, 0)}.

is_idle({Stream, Heartbeat}) -> epmesh_heartbeat:is_idle(Stream, Heartbeat).

read(Bytes, Now, {Stream, Heartbeat}) ->
    {more, Data, [], Next} = epmesh_stream:read([Bytes], Stream),
    {Next, epmesh_heartbeat:heard(Data, Now, Heartbeat)}.

probe(Kind, Now, {Stream, Heartbeat}) ->
    act(epmesh_heartbeat:probe(Kind, Now, Stream, Heartbeat), Stream).

pings(Kind, Now, End) -> lists:member(ping, element(1, probe(Kind, Now, End))).

ticks(Count, End) ->
    Tick = fun(_, {Stream, Heartbeat}) -> act(epmesh_heartbeat:tick(Stream, Heartbeat), Stream) end,
    lists:mapfoldl(Tick, End, lists:seq(1, Count)).

act({Actions, Heartbeat}, Stream) ->
    Act = fun
        (ack, Before) -> element(2, epmesh_stream:heartbeat(0, Before));
        (ping, Before) -> element(2, epmesh_stream:ping(Before));
        (_Event, Before) -> Before
    end,
    {Actions, {lists:foldl(Act, Stream, Actions), Heartbeat}}.

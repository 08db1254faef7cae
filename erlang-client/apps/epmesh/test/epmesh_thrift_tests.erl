%% What streams may cost: memory (epmesh_budget), and attempts while they wait (epmesh_pace).
-module(epmesh_thrift_tests).

-include_lib("eunit/include/eunit.hrl").

lend_toStalledCarriers_staysInTheBudget_andStarvesNone_test() ->
    Lend = fun(Carrier, Loans) -> epmesh_budget:lend(Carrier, 4 bsl 20, 0, Loans) end,
    {Windows, _} = lists:mapfoldl(Lend, #{}, lists:seq(1, 1024)),
    ?assertMatch([4 bsl 20, Second | _] when Second > 3 bsl 20, Windows),
    ?assertEqual(128 bsl 10, lists:min(Windows)),
    ?assert(lists:sum(Windows) =< (16 bsl 20) + 1024 * (128 bsl 10)).

lend_smallerWindow_countsWhatIsStillHeld_test() ->
    Least = epmesh_budget:least(),
    ?assertEqual({Least, #{a => 7}}, epmesh_budget:lend(a, Least, Least + 7, #{a => 4000})).

send_inASmallWindow_getsAnAckBeforeItIsFull_test() ->
    New = epmesh_stream:new(),
    {Bytes, _} = epmesh_stream:send(<<0:32768/unit:8>>, epmesh_budget:least(), New),
    {more, _, [], Receiver} = epmesh_stream:read([iolist_to_binary(Bytes)], New),
    ?assertMatch({[<<2, 32768:64>>], _}, epmesh_stream:acknowledge(0, Receiver)).

step_withoutNews_dialsEverMoreRarely_test() ->
    ?assertEqual([0, 1, 2, 4, 8, 16, 31, 46], dials(fun(_) -> frozen end, false)).

step_duringAnAttempt_dialsOnlyAtNews_test() ->
    ?assertEqual([0, 20], dials(fun(Second) -> Second >= 20 end, true)).

%% The seconds of one minute in which a stream dials.
dials(News, IsDialling) ->
    Seconds = lists:seq(0, 59),
    Step = fun(Second, Pace) -> epmesh_pace:step(News(Second), IsDialling, 1000 * Second, Pace) end,
    {Due, _} = lists:mapfoldl(Step, undefined, Seconds),
    [Second || {Second, dial} <- lists:zip(Seconds, Due)].

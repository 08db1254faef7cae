%% Tests the limits on the buffer memory of resumable connections.
-module(epmesh_budget_tests).

-include_lib("eunit/include/eunit.hrl").

lend_toStalledCarriers_staysInTheBudget_andStarvesNone_test() ->
    Lend = fun(Carrier, Loans) -> epmesh_budget:lend(Carrier, 4 bsl 20, 0, Loans) end,
    {Windows, _} = lists:mapfoldl(Lend, #{}, lists:seq(1, 1024)),
    ?assertMatch([4 bsl 20, Second | _] when Second > 3 bsl 20, Windows),
    ?assertEqual(128 bsl 10, lists:min(Windows)),
    ?assert(lists:sum(Windows) =< (16 bsl 20) + 1024 * (128 bsl 10)).

lend_smallerWindow_countsWhatIsStillHeld_test() ->
    Min = epmesh_budget:min_window(),
    ?assertEqual({Min, #{a => 7}}, epmesh_budget:lend(a, Min, Min + 7, #{a => 4000})).

send_inASmallWindow_getsAnAckBeforeItIsFull_test() ->
    New = epmesh_stream:new(),
    {Bytes, _} = epmesh_stream:send(<<0:32768/unit:8>>, epmesh_budget:min_window(), New),
    {more, _, [], Receiver} = epmesh_stream:read([iolist_to_binary(Bytes)], New),
    ?assertMatch({[<<2, 32768:64>>], _}, epmesh_stream:acknowledge(0, Receiver)).

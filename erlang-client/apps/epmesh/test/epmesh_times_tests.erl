%% How the client's times relate to each other, to distribution's, and to the peer's.
-module(epmesh_times_tests).

-include_lib("eunit/include/eunit.hrl").

%% Distribution's default net_setuptime, and the silence that its default net_ticktime always
%% allows.
-define(SETUP_MS, 7000).
-define(TICKS_MS, 45000).

newConnection_fitsIntoDistributionsTime_test() ->
    ?assert(usual(join) < ?SETUP_MS),
    ?assert(2 * usual(outage) =< ?SETUP_MS),
    ?assert(usual(ask) + usual(epmd) < ?SETUP_MS),
    ?assert(usual(ask) + usual(resolve_local) + usual(resolve) + 2 * usual(probe) < ?SETUP_MS).

clientTimeouts_exceedRelayTimeouts_test() ->
    ?assert(usual(join) > of_relay("CALL_PATIENCE") + of_relay("RETURN_PATIENCE")),
    ?assert(usual(greeting) > of_relay("CALL_PATIENCE")).

relayTimeout_exceedsClientRetryIntervals_test() ->
    ?assert(of_relay("RETURN_PATIENCE") > max(usual(last_retry), usual(register_again))).

interruptedStream_retriesSeveralTimesBeforeTickTimeout_test() ->
    ?assert(usual(silence) >= 2 * usual(heartbeat)),
    ?assert(usual(grace) > usual(first_scout)),
    ?assert(usual(missing) >= 4 * usual(register_again)),
    ?assert(usual(silence) + 2 * usual(last_silent_scout) < ?TICKS_MS).

ms_givenByATest_replacesOnlyLimits_test() ->
    {ok, Before} = application:get_env(epmesh, times),
    ok = application:set_env(epmesh, times, [{boot, 1}, {all, 2}]),
    Times = lists:map(fun epmesh_times:ms/1, [boot, welcome, tick]),
    ok = application:set_env(epmesh, times, Before),
    ?assertEqual([1, 2, usual(tick)], Times).

usual(Name) -> element(2, epmesh_times:usual(Name)).

%% Reads a constant such as Duration.ofMillis(3_500) from the relay's Java source.
of_relay(Name) ->
    File = "relay/src/main/java/io/epmesh/relay/Connector.java",
    {ok, Source} = file:read_file(filename:join(epmesh_tree:root(), File)),
    Pattern = [" ", Name, " = Duration\\.ofMillis\\(([0-9_]+)\\)"],
    {match, [Digits]} = re:run(Source, Pattern, [{capture, all_but_first, list}]),
    list_to_integer([Digit || Digit <- Digits, Digit =/= $_]).

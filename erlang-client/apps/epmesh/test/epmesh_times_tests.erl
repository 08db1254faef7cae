%% How the client's times relate to each other, to distribution's, and to the peer's.
-module(epmesh_times_tests).

-include_lib("eunit/include/eunit.hrl").

%% Distribution's default net_setuptime, and the silence that its default net_ticktime always
%% allows.
-define(SETUP_MS, 7000).
-define(TICKS_MS, 45000).

newConnection_fitsIntoDistributionsTime_test() ->
    ?assert(default(join) < ?SETUP_MS),
    ?assert(2 * default(outage) =< ?SETUP_MS),
    ?assert(default(ask) + default(epmd) < ?SETUP_MS),
    ?assert(
        default(ask) + default(resolve_local) + default(resolve) + 2 * default(probe) < ?SETUP_MS
    ).

clientTimeouts_exceedRelayTimeouts_test() ->
    ?assert(default(join) > of_relay("CALL_TIMEOUT") + of_relay("REREGISTER_TIMEOUT")),
    ?assert(default(join) > of_relay("JOIN_TIMEOUT")),
    ?assert(default(greeting) > of_relay("CALL_TIMEOUT")).

relayTimeout_exceedsClientRetryIntervals_test() ->
    ?assert(of_relay("REREGISTER_TIMEOUT") > max(default(last_retry), default(register_again))).

interruptedStream_retriesSeveralTimesBeforeTickTimeout_test() ->
    ?assert(default(silence) >= 2 * default(heartbeat)),
    ?assert(default(grace) > default(first_redial)),
    ?assert(default(missing) >= 4 * default(register_again)),
    ?assert(default(silence) + 2 * default(last_silent_redial) < ?TICKS_MS).

ms_givenByATest_replacesOnlyLimits_test() ->
    {ok, Before} = application:get_env(epmesh, times),
    ok = application:set_env(epmesh, times, [{boot, 1}, {all, 2}]),
    Times = lists:map(fun epmesh_times:ms/1, [boot, welcome, tick]),
    ok = application:set_env(epmesh, times, Before),
    ?assertEqual([1, 2, default(tick)], Times).

default(Name) -> element(2, epmesh_times:default(Name)).

%% Reads a constant such as Duration.ofMillis(3_500) from the relay's Java source.
of_relay(Name) ->
    File = "registry-node/addons/relay/src/main/java/io/epmesh/addon/relay/proxy/Connector.java",
    {ok, Source} = file:read_file(filename:join(epmesh_tree:root(), File)),
    Pattern = [" ", Name, " = Duration\\.of(Millis|Seconds)\\(([0-9_]+)\\)"],
    {match, [Unit, Digits]} = re:run(Source, Pattern, [{capture, all_but_first, list}]),
    Number = list_to_integer([Digit || Digit <- Digits, Digit =/= $_]),
    Number * map_get(Unit, #{"Millis" => 1, "Seconds" => 1000}).

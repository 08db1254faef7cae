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
    ?assert(default(join) > of_relay("call") + of_relay("reregister")),
    ?assert(default(join) > of_relay("join")),
    ?assert(default(greeting) > of_relay("call")).

relayTimeout_exceedsClientRetryIntervals_test() ->
    ?assert(of_relay("reregister") > max(default(last_retry), default(register_again))).

interruptedStream_retriesSeveralTimesBeforeTickTimeout_test() ->
    ?assert(default(silence) >= 2 * default(heartbeat)),
    ?assert(default(grace) > default(first_redial)),
    ?assert(default(missing) >= 4 * default(register_again)),
    ?assert(default(silence) + 2 * default(last_silent_redial) < ?TICKS_MS).

ms_givenByATest_replacesOnlyLimits_test() ->
    Times = with_times([{boot, 1}, {all, 2}], [boot, welcome, tick]),
    ?assertEqual([1, 2, default(tick)], Times).

%% The time without the overrides under which the tests run.
default(Name) -> hd(with_times([], [Name])).

with_times(Overrides, Names) ->
    {ok, Before} = application:get_env(epmesh, times),
    ok = application:set_env(epmesh, times, Overrides),
    Times = lists:map(fun epmesh_times:ms/1, Names),
    ok = application:set_env(epmesh, times, Before),
    Times.

of_relay(Name) ->
    File = "registry-node/addons/relay/src/test/resources/relay-timeouts.properties",
    {ok, Text} = file:read_file(filename:join(epmesh_tree:root(), File)),
    Lines = [string:split(Line, "=") || Line <- string:lexemes(binary_to_list(Text), "\n")],
    [Ms] = [Value || [Key, Value] <- Lines, Key =:= Name],
    list_to_integer(Ms).

%% Tests when the liveness check may answer from the cache, and when it must ask the peer.
-module(epmesh_liveness_tests).

-include_lib("eunit/include/eunit.hrl").

-define(NODE, <<"a@h">>).
-define(CREATION, 7).
-define(GENERATION, 2).
-define(REQUEST, {epmesh_session, request, 2}).

liveness_test_() ->
    {foreach, fun setup/0, fun cleanup/1, [
        {"a current entry needs no request", fun current_entry/0},
        {"an entry from before the peer's restart needs a request", fun older_entry/0},
        {"an entry needs a request while the watch is interrupted", fun interrupted_watch/0},
        {"a node that is not in the cache needs a request", fun no_entry/0}
    ]}.

setup() ->
    ok = epmesh_names:create(),
    ok = epmesh_shared_state:create(),
    ok = epmesh_shared_state:set_current_generation(?GENERATION),
    {module, _} = code:ensure_loaded(epmesh_session),
    1 = erlang:trace_pattern(?REQUEST, true, [call_count]).

cleanup(_) ->
    1 = erlang:trace_pattern(?REQUEST, false, [call_count]),
    ok = epmesh_names:delete(),
    ok = epmesh_shared_state:delete().

current_entry() ->
    cache(?GENERATION),
    ?assertEqual({{creation, ?CREATION}, 0}, check()).

older_entry() ->
    cache(?GENERATION - 1),
    ?assertMatch({_, 1}, check()).

interrupted_watch() ->
    cache(?GENERATION),
    _ = epmesh_watch:closed(epmesh_watch:new()),
    ?assertMatch({_, 1}, check()).

no_entry() ->
    ?assertEqual({unknown, 1}, check()).

%% Caches the entry of a live node that is registered with the peer "p".
cache(Generation) ->
    Record =
        <<3:16, ?NODE/binary, 0, 8:16, "10.0.0.1", 4000:16, 77, 0, 0, 1, 1:16, "p", 1,
            ?CREATION:32, 0:64, 6:16, 5:16, 0, 0, 1, 0:16, 0, 0:32>>,
    up = epmesh_names:put({?NODE, {{10, 0, 0, 1}, 4000, 6}, Record}, Generation).

%% Returns the node's status, and the number of requests that the check made.
check() ->
    Ends = #{role => caller, own => <<"b@h">>, other => ?NODE, peer => <<"p">>},
    {_, Monitor} = spawn_monitor(epmesh_liveness, run, [#{nodes => [Ends], rules => []}]),
    receive
        {'DOWN', Monitor, process, _, Reason} ->
            #{nodes := #{?NODE := Status}} = epmesh_liveness:results(Reason),
            {call_count, Requests} = erlang:trace_info(?REQUEST, call_count),
            {Status, Requests}
    end.

%% A Common Test hook that keeps a slow machine from failing tests; rebar.config installs it.
%%
%% Each node that a case starts inherits the very long timeout ?HANG for the client's timeouts and
%% for net_setuptime. A case that needs a timeout to expire shortens it; see
%% epmesh_world:deadlines/1. Peers get ?HANG for those timeouts that no case needs to expire.
%%
%% A suite's group `timing` has the checks that need real time. It runs with the real timeouts, and
%% only if ERLANG_TESTS is "timing". No other case runs then.
-module(epmesh_clock_hook).

-include("epmesh_test.hrl").

-export([init/2, post_all/3, pre_init_per_group/4, post_end_per_group/5]).

-spec init(term(), term()) -> {ok, Before :: [{string(), string() | false}]}.
init(_Id, _Options) ->
    Before = [{Name, os:getenv(Name)} || {Name, _} <- long_timeouts()],
    set(long_timeouts()),
    {ok, Before}.

-spec post_all(module(), term(), [tuple()]) -> term().
post_all(_Suite, All, Groups) ->
    case os:getenv("ERLANG_TESTS") of
        "timing" -> [{group, timing} || lists:keymember(timing, 1, Groups)];
        _ -> All
    end.

-spec pre_init_per_group(module(), atom(), Config, Before) -> {Config, Before}.
pre_init_per_group(_Suite, Group, Config, Before) ->
    _ = Group =:= timing andalso set(Before),
    {Config, Before}.

-spec post_end_per_group(module(), atom(), term(), Result, Before) -> {Result, Before}.
post_end_per_group(_Suite, Group, _Config, Result, Before) ->
    _ = Group =:= timing andalso set(long_timeouts()),
    {Result, Before}.

%% The environment with long timeouts. A node's own flags come after ERL_AFLAGS, and so override it.
long_timeouts() ->
    Kernel = ["-kernel net_setuptime ", ?HANG div 1000, " -kernel net_ticktime ", ?CASE_SECONDS],
    OfPeers = ["-Depmesh.test.deadlines=disk=", ?HANG, ",stop=", ?HANG, ",stay=", ?HANG],
    [
        epmesh_world:deadlines(#{all => ?HANG}),
        {"EPMESH_JAVA_OPTIONS", lists:concat(OfPeers)},
        {"ERL_AFLAGS", lists:concat(Kernel)},
        {"RELX_RPC_TIMEOUT", integer_to_list(?HANG div 1000)}
    ].

set(Variables) ->
    Set = fun
        ({Name, false}) -> os:unsetenv(Name);
        ({Name, Value}) -> os:putenv(Name, Value)
    end,
    lists:foreach(Set, Variables),
    epmesh_world:set_timeouts(#{}).

%% Checks the dependencies between the client's modules. This is a Common Test suite because xref
%% needs the debug information of rebar3's build.
-module(epmesh_layers_SUITE).

-include_lib("stdlib/include/assert.hrl").

-export([all/0]).
-export([moduleDependencies_haveNoCycle/1, directories_callOnlyEarlierOnes/1]).
-export([relay_isCalledOnlyAtItsBoundary/1]).

%% The directories of apps/epmesh/src, and last that directory itself.
-define(LAYERS, [
    "base",
    "wire",
    "peer",
    "registration",
    "stream",
    "relay",
    "lookup",
    "diagnosis",
    "autoconnect",
    "lifecycle",
    "."
]).

all() ->
    [
        moduleDependencies_haveNoCycle,
        directories_callOnlyEarlierOnes,
        relay_isCalledOnlyAtItsBoundary
    ].

moduleDependencies_haveNoCycle(_Config) ->
    ?assertEqual([], query("components strict ME")).

relay_isCalledOnlyAtItsBoundary(_Config) ->
    Relay = [It || {It, In} <- maps:to_list(directories()), In =:= "relay" orelse In =:= "stream"],
    Calls = [
        {From, To}
     || {{From, _, _}, {Module, _, _} = To} <- query("XC"),
        lists:member(Module, Relay),
        not lists:member(From, Relay)
    ],
    ?assertEqual(
        [{epmesh, {epmesh_streams_api, info, 0}}, {epmesh_lookup, {epmesh_route, address, 1}}],
        lists:usort(Calls)
    ).

directories() ->
    Sources = filename:join(epmesh_tree:root(), "erlang-client/apps/epmesh/src"),
    maps:from_list([
        {list_to_atom(filename:basename(File, ".erl")), filename:dirname(File)}
     || File <- filelib:wildcard("**/*.erl", Sources)
    ]).

directories_callOnlyEarlierOnes(_Config) ->
    Directories = directories(),
?assertEqual(lists:sort(?LAYERS), lists:usort(maps:values(Directories))),
    Ranks = maps:from_list(lists:zip(?LAYERS, lists:seq(1, length(?LAYERS)))),
    Rank = fun(Module) -> map_get(map_get(Module, Directories), Ranks) end,
    [_ | _] = Calls = [
        {From, To}
     || {From, To} <- query("ME"), is_map_key(From, Directories), is_map_key(To, Directories)
    ],
    ?assertEqual([], [{From, To} || {From, To} <- Calls, Rank(To) > Rank(From)]).

query(Text) ->
    {ok, Xref} = xref:start([{xref_mode, functions}]),
    [
        {ok, [_ | _]} = xref:add_directory(Xref, filename:join(code:lib_dir(App), "ebin"))
     || App <- [epmesh, epmdless]
    ],
    {ok, Answer} = xref:q(Xref, Text),
    xref:stop(Xref),
    Answer.

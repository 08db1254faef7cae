%% A release can bundle the library and be started with the client of a package, which may be older
%% or newer. So the library and the client must each work with the other's previous release.
-module(epmdless_versions_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("../../epmesh/test/epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2]).

all() ->
    [library_onPreviousClient_works, previousLibrary_onThisClient_works].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    Dir = ?config(priv_dir, Config),
    case epmesh_releases:previous(Dir) of
        {ok, Previous} ->
            Current = epmesh_releases:compile(epmesh_tree:root(), Dir ++ "lib"),
            epmesh_world:suite_peer([], [{previous, Previous}, {current, Current} | Config]);
        {skip, _} = Skip ->
            Skip
    end.

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

library_onPreviousClient_works(Config) ->
    works(?config(current, Config), ?config(previous, Config), Config).

previousLibrary_onThisClient_works(Config) ->
    works(?config(previous, Config), ?config(current, Config), Config).

works(Library, Client, Config) ->
    Path = [filename:join(Client, "epmesh/ebin"), filename:join(Library, "epmdless/ebin")],
    ?assertEqual([], missing_functions(Path)),
    Start = fun(Name, Port) ->
        epmesh_world:node(?config(priv_dir, Config), Name, #{
            port => ?config(port, Config),
            flags => ["-start_epmd", "false", "-epmd_module", "epmdless_client", "-pa" | Path],
            args => ["-setcookie", "epmesh", "-connect_all", "false"],
            env => [{"ERL_DIST_PORT", integer_to_list(Port)}, {"ERL_LIBS", ""}]
        })
    end,
    [APort, BPort, Closed] = [epmesh_world:free_port() || _ <- [1, 2, 3]],
    [A, B] = [Start(unique(), Port) || Port <- [APort, BPort]],
    #{node := Name} = B,
    Reconnect = fun() ->
        _ = call(A, {erlang, disconnect_node, [Name]}),
        ?assertEqual(pong, call(A, {net_adm, ping, [Name]}))
    end,
    Reconnect(),
    %% Each of these mappings takes another path through the library's lookup.
    [Short, _] = string:split(atom_to_list(Name), "@"),
    Mappings = [[Name, BPort], [Name, Closed], [Short, "localhost", {127, 0, 0, 2}, BPort]],
    lists:foreach(
        fun(Mapping) ->
            ?assertEqual(ok, call(A, {epmdless_client, add_node, Mapping})),
            Reconnect()
        end,
        Mappings
    ),
    ?assertMatch([{{Short, _}, _}], call(A, {epmdless_client, list_nodes, []})),
    ?assertEqual(ok, call(A, {epmdless_client, remove_node, [Name]})),
    ?assertEqual([], epmesh_world:crashes(A) ++ epmesh_world:crashes(B)).

%% The functions that the library calls and the client lacks. epmdless_compat checks that a function
%% exists before it calls it.
missing_functions([Client, Library]) ->
    Exported = [
        {Module, Function, Arity}
     || {Module, Exports} <- chunks(Client, exports), {Function, Arity} <- Exports
    ],
    [
        Call
     || {Caller, Imports} <- chunks(Library, imports),
        Caller =/= epmdless_compat,
        {Module, _, _} = Call <- Imports,
        lists:prefix("epmesh", atom_to_list(Module)),
        not lists:member(Call, Exported)
    ].

chunks(Ebin, Name) ->
    [_ | _] = [
        {Module, Chunk}
     || File <- filelib:wildcard(filename:join(Ebin, "*.beam")),
        {ok, {Module, [{_, Chunk}]}} <- [beam_lib:chunks(File, [Name])]
    ].

unique() ->
    list_to_atom("n" ++ integer_to_list(erlang:unique_integer([positive]))).

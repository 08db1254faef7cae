%% Tests the client when it is added by flags to an application that does not depend on it.
-module(epmesh_guest_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

all() ->
    [
        secondEpmdModuleFlag_isIgnoredWithWarning,
        autoConnect_isNotInherited_butOutlastsARestart,
        purge_ofTheContainersEpmd_keepsItsNames,
        purge_ofAConnectedNode_killsNoProcess
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    epmesh_world:suite_peer(["--relay", "module", "--relay-port", "0"], Config).

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

secondEpmdModuleFlag_isIgnoredWithWarning(Config) ->
    Args = ["-epmd_module", "my_epmd", "-epmd_module", "epmesh_epmd"],
    A = start(Config, displaced, #{args => Args}),
    ?assertMatch(
        [<<"=WARNING", _/bits>>, <<"epmesh: this node ignores its -epmd_module my_epmd,", _/bits>>],
        string:lexemes(epmesh_world:synced_log(A), "\n")
    ),
    Tool = start(Config, tool, #{args => ["-hidden" | Args]}),
    ?assertEqual(<<>>, epmesh_world:synced_log(Tool)).

autoConnect_isNotInherited_butOutlastsARestart(Config) ->
    _ = start(Config, member, #{}),
    Args = epmesh_world:flags() ++ ["-sname", "parent@localhost", "-s", ?MODULE_STRING, "parent"],
    ?assertEqual(
        {0, <<"child [], told [member@localhost], restarted true">>},
        epmesh_world:erl(?config(port, Config), Args, [{"EPMESH_AUTO_CONNECT", "member@*"}])
    ).

parent() ->
    case os:getenv("RESTARTED") of
        false ->
            Told = [{"EPMESH_AUTO_CONNECT", "member@*"}],
            io:format("child ~w, told ~w, ", [nodes_of(child, []), nodes_of(told, Told)]),
            true = os:putenv("RESTARTED", "true"),
            init:restart();
        _ ->
            io:format("restarted ~w", [lists:member(member@localhost, nodes())]),
            init:stop()
    end.

nodes_of(Name, Env) ->
    {ok, Child, _} = peer:start(#{
        name => Name,
        host => "localhost",
        connection => standard_io,
        wait_boot => ?HANG,
        args => ["-connect_all", "false" | epmesh_world:flags()],
        env => Env
    }),
    peer:call(Child, erlang, nodes, [], ?HANG).

purge_ofTheContainersEpmd_keepsItsNames(Config) ->
    Port = epmesh_world:free_port(),
    ok = epmesh_local_epmd:start_link(<<"localhost">>, Port),
    A = start(Config, a, #{port => Port, flags => ["-start_epmd", "false"]}),
    {module, _} = code:load_file(epmesh_local_epmd),
    {port, Listens, _} = call(A, {erl_epmd, port_please, ["a", "localhost"]}),
    until(fun() -> in_old_code([epmesh_local_epmd]) =:= [] end),
    _ = code:purge(epmesh_local_epmd),
    ?assertMatch({port, Listens, _}, call(A, {erl_epmd, port_please, ["a", "localhost"]})).

%% A purge kills processes that run old code, so no process of the client may block in its own code.
purge_ofAConnectedNode_killsNoProcess(Config) ->
    Options = #{env => [{"EPMESH_AUTO_CONNECT", "purge*@*"}]},
    [A, _] = Nodes = [start(Config, Name, Options) || Name <- [purge1, purge2]],
    Purge = fun(Node) ->
        until(fun() -> call(Node, {erlang, nodes, []}) =/= [] end),
        Modules = call(Node, {?MODULE, load_again, []}),
        until(fun() ->
            Waiting = call(Node, {?MODULE, in_old_code, [Modules]}),
            Waiting =:= [] orelse Waiting
        end),
        ?assertEqual([], [M || M <- Modules, call(Node, {code, purge, [M]})])
    end,
    lists:foreach(Purge, Nodes),
    ?assertEqual(pong, call(A, {net_adm, ping, [purge2@localhost]})),
    ?assertEqual([], lists:flatmap(fun epmesh_world:crashes/1, Nodes)).

load_again() ->
    Beams = filelib:wildcard("*.beam", filename:dirname(code:which(epmesh_epmd))),
    Modules = [list_to_atom(filename:rootname(Beam)) || Beam <- Beams],
    %% atomic_load/1 takes no module with an on_load function.
    ok = code:atomic_load(Modules -- [epmesh_preload]),
    {module, _} = code:load_file(epmesh_preload),
    Modules.

in_old_code(Modules) ->
    [
        {Module, process_info(Pid, current_stacktrace)}
     || Module <- Modules, Pid <- processes(), check_process_code(Pid, Module)
    ].

start(Config, Name, Options) ->
    Given = maps:merge(#{port => ?config(port, Config)}, Options),
    epmesh_world:node(?config(priv_dir, Config), Name, Given).

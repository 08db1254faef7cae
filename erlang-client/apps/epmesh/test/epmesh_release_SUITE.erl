%% The example release of rebar3, the libcluster strategy, and the package for hex.pm.
-module(epmesh_release_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

all() ->
    [release_bootsJoinsAndAnswers, elixirStrategy_connects, package_compilesAlone].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

release_bootsJoinsAndAnswers(Config) ->
    Example = filename:join(epmesh_tree:root(), "erlang-client/examples/mesh_release"),
    Built = filename:join(?config(priv_dir, Config), "built"),
    {0, _} = run("rebar3 release", [{cd, Example}, {env, [{"REBAR_BASE_DIR", Built}]}]),
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(priv_dir, Config), Port),
    Script = filename:join(Built, "default/rel/mesh_example/bin/mesh_example"),
    Env = fun(Name) -> [{"ERL_EPMD_PORT", integer_to_list(Port)}, {"NAME", Name}] end,
    Names = ["mesh_example1", "mesh_example2"],
    Do = fun(Name, Command) -> run(Script ++ " " ++ Command, [{env, Env(Name)}]) end,
    Releases = [
        foreground(Script, Env(Name), filename:join(Built, Name), fun() -> Do(Name, "ping") end)
     || Name <- Names
    ],
    {ok, Host} = inet:gethostname(),
    Expected = io_lib:format("{mesh_example1@~s, [mesh_example2@~s]}\n", [Host, Host]),
    epmesh_world:until(fun() ->
        Do("mesh_example1", "rpc mesh_example who") =:= {0, iolist_to_binary(Expected)}
    end),
    Eval = "eval 'maps:get(link, epmesh:info()).'",
    ?assertMatch({0, <<"up", _/binary>>}, Do("mesh_example1", Eval)),
    %% Also test nodetool, which the script uses instead of erl_call for nodes with TLS or IPv6.
    Nodetool = fun(Command) ->
        run(Script ++ " " ++ Command, [{env, [{"USE_NODETOOL", "1"} | Env("mesh_example1")]}])
    end,
    ?assertEqual({0, <<"pong\n">>}, Nodetool("ping")),
    ?assertEqual({0, <<"up\n">>}, Nodetool(Eval)),
    console(Script, Env("mesh_example1"), Host),
    ?assertMatch({0, _}, Nodetool("stop")),
    ?assertMatch({0, _}, Do("mesh_example2", "stop")),
    [
        receive
            {Release, {exit_status, Status}} -> ?assertEqual(0, Status)
        end
     || Release <- Releases
    ].

%% Every command of the release script rewrites vm.args, so a "ping" could empty the file while the
%% node reads it. The node therefore gets its own copy, in Dir.
foreground(Script, Env, Dir, Ping) ->
    ok = file:make_dir(Dir),
    Release = open_port({spawn_executable, Script}, [
        {args, ["foreground"]}, {env, [{"RELX_OUT_FILE_PATH", Dir} | Env]}, exit_status
    ]),
    epmesh_world:until(fun() -> Ping() =:= {0, <<"pong\n">>} end),
    Release.

%% A remote shell needs a terminal, which script(1) provides.
console(Script, Env, Host) ->
    case os:find_executable("script") of
        false ->
            ct:comment("remote_console: needs script (Debian: apt-get install bsdutils)");
        Terminal ->
            Console = open_port({spawn_executable, Terminal}, [
                {args, ["-qc", Script ++ " remote_console", "/dev/null"]},
                {env, Env},
                binary,
                exit_status
            ]),
            await_output(Console, iolist_to_binary(["(mesh_example1@", Host, ")1>"]), <<>>),
            port_command(Console, "{answer, element(1, mesh_example:who())}.\n"),
            await_output(Console, iolist_to_binary(["{answer,mesh_example1@", Host, "}"]), <<>>),
            %% The remote shell does not exit at the end of its input, so press Ctrl-G and then q.
            port_command(Console, [7]),
            await_output(Console, <<"-->">>, <<>>),
            port_command(Console, "q\n"),
            receive
                {Console, {exit_status, _}} -> ok
            end
    end.

await_output(Port, Expected, Before) ->
    case binary:match(Before, Expected) of
        nomatch ->
            receive
                {Port, {data, Data}} -> await_output(Port, Expected, <<Before/binary, Data/binary>>)
            end;
        _ ->
            ok
    end.

%% Two stub modules stand in for libcluster.
elixirStrategy_connects(Config) ->
    case os:find_executable("elixir") of
        false -> {skip, "needs elixir (Debian: apt-get install elixir)"};
        _ -> strategy(Config)
    end.

strategy(Config) ->
    Dir = ?config(priv_dir, Config),
    Test = filename:join(Dir, "strategy.exs"),
    ok = file:write_file(Test, [
        "defmodule Cluster.Strategy.State do\n"
        "  defstruct [:topology, :connect, :list_nodes, :config]\n"
        "end\n"
        "defmodule Cluster.Strategy do\n"
        "  def connect_nodes(:mesh, connect, {Node, :list, []}, ns), do: connect.(ns)\n"
        "end\n"
        "me = self()\n"
        "connect = fn nodes -> Enum.each(nodes, &send(me, {:connect, &1})) end\n"
        "state = struct(Cluster.Strategy.State, topology: :mesh, connect: connect,\n"
        "  list_nodes: {Node, :list, []}, config: [pattern: \"app*@*\"])\n"
        "child = {Cluster.Strategy.Epmesh, [state]}\n"
        "{:ok, _} = Supervisor.start_link([child], strategy: :one_for_one)\n"
        "receive do {:connect, node} -> IO.puts(node) after 0 -> :not_tried end\n"
    ]),
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    _ = epmesh_world:node(Dir, other, #{port => Port}),
    _ = epmesh_world:node(Dir, app1, #{port => Port}),
    Flags = "-start_epmd false -epmd_module epmesh_epmd -pa " ++ epmesh_world:ebin(),
    ?assertEqual(
        {0, <<"app1@localhost\n">>},
        run("elixir --sname me@localhost --erl \"" ++ Flags ++ "\" " ++ Test, [
            {env, [{"ERL_EPMD_PORT", integer_to_list(Port)}]}
        ])
    ),
    epmesh_world:stop_all().

%% A hex.pm package is a tar file that contains a tar file of the sources.
package_compilesAlone(Config) ->
    Client = filename:join(epmesh_tree:root(), "erlang-client"),
    {0, _} = run("./package", [{cd, Client}]),
    [Package] = filelib:wildcard(filename:join(Client, "_build/hex/epmesh-*.tar")),
    Dir = filename:join(?config(priv_dir, Config), "package"),
    ok = erl_tar:extract(Package, [{cwd, Dir}]),
    ok = erl_tar:extract(filename:join(Dir, "contents.tar.gz"), [{cwd, Dir}, compressed]),
    {0, _} = run("rebar3 compile", [{cd, Dir}]),
    ?assert(filelib:is_file(filename:join(Dir, "_build/default/lib/epmesh/ebin/epmesh_epmd.beam"))),
    ?assert(filelib:is_file(filename:join(Dir, "mix.exs"))),
    {ok, Metadata} = file:consult(filename:join(Dir, "metadata.config")),
    ?assertMatch({_, [<<"Apache-2.0">>]}, lists:keyfind(<<"licenses">>, 1, Metadata)),
    [_] = filelib:wildcard(filename:join(Client, "_build/hex/epmesh-*-docs.tar.gz")).

run(Command, Options) ->
    Port = open_port(
        {spawn, Command},
        [exit_status, binary, stderr_to_stdout | Options]
    ),
    output(Port, <<>>).

output(Port, Output) ->
    receive
        {Port, {data, Data}} ->
            output(Port, <<Output/binary, Data/binary>>);
        {Port, {exit_status, Status}} ->
            ct:log("~ts", [Output]),
            {Status, Output}
    end.

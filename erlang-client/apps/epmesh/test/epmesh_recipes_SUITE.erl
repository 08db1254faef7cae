%% Tests the recipes in docs/erlang-client.md with the real programs.
-module(epmesh_recipes_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_project, [block/2, ended/1, flags/0, run/4, spawned/4, write/3]).

all() ->
    [
        rebar3Release_asDocumented_registers,
        epmdless_oneLineForRebar3_bringsTheClient,
        epmdless_oneLineForMix_bringsTheClient,
        rabbitMq_isFoundByItsTools,
        rebar3Shell_withAutoConnect_connects,
        escript_withAutoConnect_saysThatItIgnoresIt
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_testcase(Case, Config) ->
    [{dir, epmesh_world:case_dir(Case, Config)} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

%% An empty project fetches the client with git, configured as docs/erlang-client.md says.
rebar3Release_asDocumented_registers(Config) ->
    case {os:find_executable("rebar3"), os:find_executable("git")} of
        {Rebar3, Git} when is_list(Rebar3), is_list(Git) -> rebar3(?config(dir, Config));
        _ -> {skip, "needs rebar3 and git (Debian: apt-get install rebar3 git)"}
    end.

rebar3(Dir) ->
    {0, _} = run("rebar3", ["new", "app", "my_app"], Dir, []),
    App = filename:join(Dir, "my_app"),
    write(App, "rebar.config", block("```erlang\n{deps", Dir)),
    write(App, "config/vm.args", ["-sname my_app\n-setcookie epmesh\n", flags()]),
    {0, _} = run("rebar3", ["release"], App, []),

    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    Script = filename:join(App, "_build/default/rel/my_app/bin/my_app"),
    Env = [{"ERL_EPMD_PORT", integer_to_list(Port)}],
    Release = spawned(Script, ["foreground"], App, Env),
    epmesh_world:until(fun() -> seen(Port) =:= ["my_app"] orelse seen(Port) end),
    %% The release script pings with either erl_call or nodetool. Test both.
    [
        ?assertEqual({0, <<"pong\n">>}, run(Script, ["ping"], App, More ++ Env))
     || More <- [[], [{"USE_NODETOOL", "1"}]]
    ],
    ?assertMatch({0, _}, run(Script, ["stop"], App, [{"USE_NODETOOL", "1"} | Env])),
    ended(Release).

rebar3Shell_withAutoConnect_connects(Config) ->
    Dir = ?config(dir, Config),
    #{port := Port} = epmesh_world:peer(Dir, epmesh_world:free_port()),
    Other = epmesh_world:node(Dir, other, #{port => Port}),
    Args = ["shell", "--sname", "app@localhost", "--setcookie", "epmesh"],
    Shell = spawned("rebar3", Args, Dir, auto_connect(Port)),
    epmesh_world:until(fun() ->
        epmesh_world:call(Other, {erlang, nodes, []}) =:= [app@localhost]
    end),
    ok = epmesh_world:call(Other, {erpc, cast, [app@localhost, erlang, halt, []]}),
    ended(Shell).

%% The scripts of a release are escripts too, and their output must stay as it is.
escript_withAutoConnect_saysThatItIgnoresIt(Config) ->
    Dir = ?config(dir, Config),
    Run = fun(Name) ->
        write(Dir, Name, "#!\nmain(_) -> {ok, _} = net_kernel:start([s@localhost, shortnames]).\n"),
        run("escript", [Name], Dir, auto_connect(epmesh_world:free_port()))
    end,
    ?assertMatch({0, <<"epmesh: an escript ignores EPMESH_AUTO_CONNECT", _/bits>>}, Run("job")),
    ?assertEqual({0, <<>>}, Run("nodetool")).

auto_connect(Port) ->
    Client = "-pa " ++ epmesh_world:ebin() ++ " -start_epmd false -epmd_module epmesh_epmd ",
    [
        {"ERL_AFLAGS", Client ++ os:getenv("ERL_AFLAGS", "")},
        {"ERL_EPMD_PORT", integer_to_list(Port)},
        {"EPMESH_AUTO_CONNECT", "other@*"}
    ].

%% Simulates a migration: the release lists only epmdless, and rebar.lock still pins the original
%% epmdless library.
epmdless_oneLineForRebar3_bringsTheClient(Config) ->
    Dir = ?config(dir, Config),
    lock_original(Dir),
    write(Dir, "rebar.config", [
        block("```erlang\n{deps, [{epmdless", Dir),
        "{relx, [{release, {my_app, \"1\"}, [epmdless]}, {mode, minimal}]}.\n"
    ]),
    {0, _} = run("rebar3", ["upgrade", "epmdless"], Dir, []),
    {0, _} = run("rebar3", ["release"], Dir, []),
    has_client(Dir).

%% Creates a rebar.lock that pins an empty stand-in for the original epmdless library.
lock_original(Dir) ->
    Original = filename:join(Dir, "original"),
    write(Original, "src/epmdless.app.src", "{application, epmdless, [{vsn, \"0.3.0\"}]}.\n"),
    Git = fun(Args) -> {0, _} = run("git", Args, Original, []) end,
    Git(["init", "-q", "-b", "main"]),
    Git(["add", "."]),
    Git(["-c", "user.name=t", "-c", "user.email=t@localhost", "commit", "-q", "-m", "all"]),
    Deps = {deps, [{epmdless, {git, "file://" ++ Original, {branch, "main"}}}]},
    write(Dir, "rebar.config", io_lib:format("~tp.~n", [Deps])),
    {0, _} = run("rebar3", ["get-deps"], Dir, []),
    ?assert(filelib:is_file(filename:join(Dir, "rebar.lock"))).

epmdless_oneLineForMix_bringsTheClient(Config) ->
    epmesh_project:with_mix(fun(Bin) ->
        _ = epmesh_project:mix_release(Bin, "epmdless", ?config(dir, Config)),
        has_client(?config(dir, Config))
    end).

has_client(Dir) ->
    Modules = "_build/*/rel/my_app/lib/*/ebin/{epmesh_epmd,epmdless_client}.beam",
    ?assertMatch([_, _], filelib:wildcard(Modules, Dir)).

%% The names that epmd's tools list at a port.
seen(Port) ->
    {ok, Socket} = gen_tcp:connect({127, 0, 0, 1}, Port, [binary, {active, false}]),
    ok = gen_tcp:send(Socket, <<1:16, $n>>),
    {ok, <<_:32, Names/binary>>} = all_of(Socket, <<>>),
    [binary_to_list(hd(binary:split(Name, <<" ">>))) || <<"name ", Name/binary>> <- lines(Names)].

all_of(Socket, Received) ->
    case gen_tcp:recv(Socket, 0) of
        {ok, Data} -> all_of(Socket, <<Received/binary, Data/binary>>);
        {error, closed} -> {ok, Received}
    end.

lines(Text) -> binary:split(Text, <<"\n">>, [global]).

rabbitMq_isFoundByItsTools(Config) ->
    Unpacked = filename:join(epmesh_tree:root(), "target/otp/rabbitmq/sbin"),
    case [D || D <- [Unpacked, "/usr/lib/rabbitmq/bin"], filelib:is_dir(D)] of
        [Scripts | _] -> rabbit(?config(dir, Config), Scripts);
        [] -> {skip, "needs RabbitMQ: fetched by bin/verify --long"}
    end.

rabbit(Dir, Scripts) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    Cookie = filename:join(Dir, ".erlang.cookie"),
    ok = file:write_file(Cookie, "epmesh"),
    ok = file:change_mode(Cookie, 8#400),
    Module = "-pa " ++ epmesh_world:ebin() ++ " -start_epmd false -epmd_module epmesh_epmd",
    In = fun(Name) -> filename:join(Dir, Name) end,
    Env = [
        {"HOME", Dir},
        {"ERL_EPMD_PORT", integer_to_list(Port)},
        {"RABBITMQ_NODENAME", "rabbit@localhost"},
        {"RABBITMQ_NODE_PORT", integer_to_list(epmesh_world:free_port())},
        {"RABBITMQ_DIST_PORT", integer_to_list(epmesh_world:free_port())},
        {"RABBITMQ_MNESIA_BASE", In("mnesia")},
        {"RABBITMQ_LOG_BASE", In("logs")},
        {"RABBITMQ_LOGS", "-"},
        {"RABBITMQ_CONFIG_FILE", In("rabbitmq")},
        {"RABBITMQ_ENABLED_PLUGINS_FILE", In("plugins")}
    ],
    Client = {"ERL_AFLAGS", Module ++ " " ++ os:getenv("ERL_AFLAGS", "")},
    Broker = spawned(filename:join(Scripts, "rabbitmq-server"), [], Dir, [Client | Env]),
    Tool = filename:join(Scripts, "rabbitmqctl"),
    %% There is no epmd where the tool looks for one. Only the module knows where the peer is.
    Elsewhere = [
        {"ERL_EPMD_PORT", integer_to_list(epmesh_world:free_port())},
        {"EPMESH_PEER", "127.0.0.1:" ++ integer_to_list(Port)}
    ],
    Alone = lists:keydelete("ERL_EPMD_PORT", 1, Env) ++ Elsewhere,
    Ctl = fun(Args) -> run(Tool, Args, Dir, [Client | Alone]) end,
    Running = ["eval", "{node(), rabbit:is_running()}."],
    epmesh_world:until(fun() -> Ctl(Running) =:= {0, <<"{rabbit@localhost,true}\n">>} end),
    ?assertMatch({69, _}, run(Tool, Running, Dir, Alone)),
    ?assertMatch({0, _}, Ctl(["stop"])),
    ended(Broker).

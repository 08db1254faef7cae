%% Tests the client as bin/package compiles it, on the oldest and the newest supported OTP release.
-module(epmesh_shipped_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2]).

all() ->
    [
        oldestRelease_runsIt,
        newestRelease_runsIt,
        newestRelease_compilesTheTests,
        compile_withoutAModule_failsAndRemovesItsOldFile,
        unsupportedOtp_printsError,
        start_leavesNothingToLoadLater,
        firstStart_afterAnUpgrade_replacesTheOlderModules
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    Lib = filename:join(?config(priv_dir, Config), "lib"),
    {0, _} = epmesh_project:run("sh", ["erlang-client/compile", Lib], epmesh_tree:root(), []),
    [{lib, Lib} | Config].

end_per_suite(_Config) ->
    ok.

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

oldestRelease_runsIt(Config) ->
    case erlang:system_info(otp_release) of
        "25" -> runs(filename:join(code:root_dir(), "bin"), "25", Config);
        Other -> {skip, "packages are made with OTP 25, and this is OTP " ++ Other}
    end.

newestRelease_runsIt(Config) ->
    epmesh_project:with_newest(fun(Bin) -> runs(Bin, "29", Config) end).

newestRelease_compilesTheTests(_Config) ->
    epmesh_project:with_newest(fun(Bin) ->
        Client = filename:join(epmesh_tree:root(), "erlang-client"),
        Files = filelib:wildcard("apps/*/test/*.erl", Client),
        Args = ["-Werror", "+warn_export_vars", "+strong_validation" | Files],
        ?assertEqual({0, <<>>}, epmesh_project:run(filename:join(Bin, "erlc"), Args, Client, []))
    end).

compile_withoutAModule_failsAndRemovesItsOldFile(Config) ->
    Script =
        "mkdir \"$1\" && cp -R erlang-client/compile erlang-client/apps \"$1\" && cp -R \"$0\" \"$1\" "
        "&& cd \"$1\" && find apps -name epmesh_chunks.erl -delete && ./compile lib",
    Copy = filename:join(?config(priv_dir, Config), "incomplete"),
    Args = ["-c", Script, ?config(lib, Config), Copy],
    ?assertEqual(
        {1, <<"compile: the module epmesh_chunks is missing\n">>},
        epmesh_project:run("sh", Args, epmesh_tree:root(), [])
    ),
    ?assertEqual([], filelib:wildcard("**/epmesh_chunks.*", Copy)).

unsupportedOtp_printsError(Config) ->
    Root = epmesh_tree:root(),
    Otp23 = filename:join(Root, "target/otp/bullseye"),
    case filelib:is_dir(Otp23) of
        true ->
            Args = [Otp23, "-noinput", "-sname", "a", "-dist_listen", "false" | flags(Config)],
            Erl = filename:join(Root, "bin/test-lib/otp-erl.sh"),
            {1, Output} = epmesh_project:run(Erl, Args, Root, [{"ERL_CRASH_DUMP_SECONDS", "0"}]),
            ?assertMatch({match, _}, re:run(Output, "epmesh: the client does not load.*\n$"));
        false ->
            {skip, "needs OTP 23: fetched by bin/verify --long"}
    end.

%% An upgrade replaces the files, and a node must never load a module of another version.
start_leavesNothingToLoadLater(Config) ->
    Start = fun(Name, Flags) ->
        Env = [{"ERL_LIBS", ?config(lib, Config)}],
        Options = #{port => epmesh_world:free_port(), env => Env, flags => Flags},
        epmesh_world:node(?config(priv_dir, Config), Name, Options)
    end,
    With = fun(Module) -> Start(a, ["-start_epmd", "false", "-epmd_module", Module]) end,
    Application = Start(undefined, []),
    ok = call(Application, {application, start, [epmesh]}),
    [_ | _] = Beams = filelib:wildcard("*/ebin/*.beam", ?config(lib, Config)),
    Modules = [list_to_atom(filename:basename(Beam, ".beam")) || Beam <- Beams],
    [
        ?assertEqual([], Modules -- call(Node, {erlang, loaded, []}))
     || Node <- [Application, With("epmesh_epmd"), With("epmdless_client")]
    ].

%% A VM without distribution has loaded a module, as net_adm:names/0 does, before its file changed.
firstStart_afterAnUpgrade_replacesTheOlderModules(Config) ->
    Options = #{port => epmesh_world:free_port(), flags => flags(Config)},
    Node = epmesh_world:node(?config(priv_dir, Config), undefined, Options),
    {ok, Module, Older} = compile:forms([{attribute, erl_anno:new(1), module, epmesh_connector}]),
    File = call(Node, {code, which, [Module]}),
    {module, Module} = call(Node, {code, load_binary, [Module, File, Older]}),
    ?assertMatch({ok, _}, call(Node, {net_kernel, start, [[a@localhost, shortnames]]})),
    ?assertEqual([], call(Node, {code, modified_modules, []})).

flags(Config) ->
    Ebin = filename:join(?config(lib, Config), "epmesh/ebin"),
    ["-start_epmd", "false", "-pa", Ebin, "-epmd_module", "epmesh_epmd"].

runs(Bin, Release, Config) ->
    Dir = ?config(priv_dir, Config),
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    Start = fun(Name, Module) ->
        epmesh_world:node(Dir, Name, #{
            port => Port,
            exec => {filename:join(Bin, "erl"), []},
            env => [{"ERL_LIBS", ?config(lib, Config)}],
            flags => ["-start_epmd", "false", "-epmd_module", Module, "-setcookie", "epmesh"],
            args => ["-epmesh", "auto_connect", "true"]
        })
    end,
    B = Start(b, "epmdless_client"),
    A = Start(a, "epmesh_epmd"),
    ?assertEqual(Release, call(A, {erlang, system_info, [otp_release]})),
    Beams = filelib:wildcard("*/ebin/*.beam", ?config(lib, Config)),
    Modules = [list_to_atom(filename:basename(Beam, ".beam")) || Beam <- Beams],
    ?assertEqual(ok, call(A, {code, ensure_modules_loaded, [Modules]})),
    {ok, _} = call(A, {application, ensure_all_started, [epmesh]}),
    epmesh_world:until(fun() -> call(A, {erlang, nodes, []}) =:= [b@localhost] end),
    ?assertEqual(ok, call(B, {epmdless_client, add_node, [c@localhost, 8003]})),
    ?assertMatch({ok, #{port := 8003}}, call(A, {epmesh, lookup, [c@localhost]})),
    %% Run the codec tests on the node, because OTP releases differ most in binary matching.
    Tests = [epmesh_codec_tests, epmesh_alive_tests],
    [load_source(A, Module) || Module <- [epmesh_eunit, epmesh_tree | Tests]],
    ?assertEqual(ok, call(A, {epmesh_eunit, run, [Tests]})),
    ?assertEqual([], epmesh_world:crashes(A) ++ epmesh_world:crashes(B)).

load_source(Node, Module) ->
    File = filename:join([epmesh_tree:root(), "erlang-client/apps/epmesh/test", Module]),
    {ok, Module, Code} = call(Node, {compile, file, [File, [binary]]}),
    {module, Module} = call(Node, {code, load_binary, [Module, File, Code]}).

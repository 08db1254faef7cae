%% Everyday commands print the same with and without eval "$(epmesh env --client)".
-module(epmesh_env_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-define(LINE_OF_README, "eval \"$(\"$EPMESH\" env --client)\"").

%% Prunes the code path, as Mix does before it runs a project's code.
-define(PRUNE, "code:set_path([code:lib_dir(A) ++ \"/ebin\" || A <- [kernel, stdlib]]), ").

-define(START,
    "{ok, _} = net_kernel:start([list_to_atom([$n | os:getpid()] ++ \"@localhost\"), shortnames]), "
).

all() ->
    Long = [buildTools_installedRelease, buildTools_newestRelease],
    [erlang_installedRelease, erlang_newestRelease, removedClient_stopsNoProgram] ++
        [Case || os:getenv("ERLANG_TESTS") =:= "long", Case <- Long].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

erlang_installedRelease(Config) ->
    compare(installed(), erlang_commands(), Config).

erlang_newestRelease(Config) ->
    epmesh_project:with_newest(fun(Bin) -> compare(Bin, erlang_commands(), Config) end).

buildTools_installedRelease(Config) ->
    epmesh_project:with_mix(fun(Bin) ->
        compare(Bin, mix_commands() ++ rebar3_commands(), Config)
    end).

buildTools_newestRelease(Config) ->
    epmesh_project:with_newest(fun(Bin) -> compare(Bin, mix_commands(), Config) end).

%% An open shell keeps ERL_AFLAGS after the package is removed, and erl must still work there.
removedClient_stopsNoProgram(Config) ->
    Shell = shell(installed(), directory(Config), epmesh_world:free_port()),
    Remove = "; ERL_AFLAGS=$(echo \"$ERL_AFLAGS\" | sed s,/ebin,/removed,); ",
    ?assertEqual({0, <<"ok">>}, Shell(?LINE_OF_README ++ Remove ++ erl("", "ok"))).

erlang_commands() ->
    {ok, Page} = file:read_file(filename:join(epmesh_tree:root(), "docs/mappings.md")),
    {match, [WithoutClient]} = re:run(Page, "`([^`]+) livebook server`", [{capture, [1], list}]),
    [
        erl("", "whereis(epmesh_sup)"),
        erl("-mode embedded", "ok"),
        erl("-mode embedded", ?START "net_adm:ping(absent@localhost)"),
        erl("plain -sname n$$@localhost", "init:get_plain_arguments()"),
        erl("", ?PRUNE ?START "net_adm:ping(absent@localhost)"),
        erl("", ?PRUNE "{ok, _} = net_adm:names(localhost), ok"),
        erl("", ?PRUNE "(net_kernel:epmd_module()):port_please(absent, {127, 0, 0, 1})"),
        "escript script one -two",
        WithoutClient ++ " escript own_epmd"
    ].

mix_commands() ->
    Release = "_build/dev/rel/shop/bin/shop",
    [
        "mix test --seed 0 >log; status=$?; grep failure log; exit $status",
        "mix run -e 'IO.puts(1)'",
        "mix run start.exs",
        "elixir --sname n$$@localhost -S mix run -e 'IO.puts(Node.alive?())'",
        "echo 'Code.eval_file(\"start.exs\"); System.halt()' | iex -S mix | grep -o pong",
        "mix release --quiet --overwrite && " ++ Release ++ " eval 'Code.eval_file(\"start.exs\")'",
        "export RELEASE_NODE=n$$@localhost; " ++ serve(Release, "start", "rpc 'IO.puts(1)'")
    ].

rebar3_commands() ->
    [
        "cd rebar && rebar3 eunit --sname n$$@localhost | grep -o '1 tests, 0 failures'",
        "cd rebar && rebar3 release >log && " ++
            serve("_build/default/rel/shop/bin/shop", "foreground", "ping")
    ].

%% Starts a release, asks it once it is up, and stops it.
serve(Script, Start, Ask) ->
    lists:concat([
        "s=", Script, "; $s ", Start, " >log & ",
        "until $s ", Ask, " >answer 2>&1; do kill -0 $! || exit 1; done; ",
        "cat answer; $s stop && wait $!"
    ]).

erl(Flags, Body) ->
    "erl " ++ Flags ++ " -noinput -eval 'io:write(begin " ++ Body ++ " end), halt().'".

files() ->
    [
        {"script", "#!/usr/bin/env escript\nmain(Args) -> " ?START "io:write(Args).\n"},
        {"own_epmd",
            "#!/usr/bin/env escript\n%%! -epmd_module own\n"
            "main(_) -> io:write(init:get_argument(epmd_module)).\n"},
        {"mix.exs",
            "defmodule Shop.MixProject do\n"
            "  use Mix.Project\n"
            "  def project, do: [app: :shop, version: \"0.1.0\"]\n"
            "end\n"
            "Mix.shell(Mix.Shell.Quiet)\n"},
        {"start.exs",
            "{:ok, _} = :net_kernel.start([:\"n#{System.pid()}@127.0.0.1\"])\n"
            "IO.puts(Node.ping(node()))\n"},
        {"test/test_helper.exs", "Code.eval_file(\"start.exs\")\nExUnit.start()\n"},
        {"test/shop_test.exs",
            "defmodule ShopTest do\n"
            "  use ExUnit.Case\n"
            "  @tag timeout: :infinity\n"
            "  test \"a second node\" do\n"
            "    options = %{name: :peer.random_name(), host: ~c(127.0.0.1), wait_boot: 120_000}\n"
            "    {:ok, _, other} = :peer.start_link(options)\n"
            "    assert Node.ping(other) == :pong\n"
            "  end\n"
            "end\n"},
        {"rebar/rebar.config", "{relx, [{release, {shop, \"1\"}, [shop]}]}.\n"},
        {"rebar/config/vm.args", "-sname shop@localhost\n-setcookie shop\n"},
        {"rebar/src/shop.app.src",
            "{application, shop,\n"
            " [{description, \"Shop\"}, {vsn, \"1\"}, {applications, [kernel, stdlib]}]}.\n"},
        {"rebar/src/shop.erl",
            "-module(shop).\n-export([alive_test/0]).\nalive_test() -> true = is_alive().\n"}
    ].

compare(Bin, Commands, Config) ->
    Dir = directory(Config),
    [epmesh_project:write(Dir, Name, Text) || {Name, Text} <- files()],
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    Shell = shell(Bin, Dir, Port),
    %% The test's peer has no DNS port, so ERL_INETRC comes from a call that finds no peer.
    Early = shell(Bin, Dir, epmesh_world:free_port()),
    {0, _} = Early(?LINE_OF_README "; export -p | grep ERL_INETRC >variables"),
    {0, _} = Shell("\"$EPMESH\" env --client >>variables"),
    Results = [{Each, Shell(Each), Shell(". ./variables; " ++ Each)} || Each <- Commands],
    ?assertEqual([], [
        Result
     || {_, {Status, _} = Without, With} = Result <- Results, Status =/= 0 orelse With =/= Without
    ]).

shell(Bin, Dir, Port) ->
    Env = [
        {"EPMESH", filename:join(epmesh_tree:root(), "bin/epmesh")},
        {"ERL_EPMD_PORT", integer_to_list(Port)},
        {"ERL_LIBS", false},
        {"HOME", Dir},
        {"XDG_STATE_HOME", Dir},
        {"PATH", Bin ++ ":" ++ os:getenv("PATH")}
    ],
    fun(Command) -> epmesh_project:run("sh", ["-c", Command], Dir, Env) end.

directory(Config) ->
    Name = integer_to_list(erlang:unique_integer([positive])),
    Dir = filename:join(?config(priv_dir, Config), Name),
    ok = file:make_dir(Dir),
    Dir.

installed() ->
    filename:join(code:root_dir(), "bin").

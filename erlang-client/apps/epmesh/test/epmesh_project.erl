%% Builds sample projects that depend on the client as docs/erlang-client.md describes.
-module(epmesh_project).

-include_lib("stdlib/include/assert.hrl").

-export([with_newest/1, with_mix/1, mix_release/3, flags/0, block/2, write/3]).
-export([run/4, spawned/4, ended/1]).

%% Calls Test with the directory of the newest erl and mix, or skips.
with_newest(Test) ->
    Newest = filename:join(epmesh_tree:root(), "target/otp/newest"),
    case filelib:is_file(filename:join(Newest, "fetched")) of
        true -> Test(filename:join(Newest, "bin"));
        false -> {skip, "needs OTP 29 and Elixir 1.19, which bin/verify --all fetches"}
    end.

%% Calls Test with the directory of the system's mix, or skips.
with_mix(Test) ->
    case {os:find_executable("mix"), os:find_executable("git")} of
        {Mix, Git} when is_list(Mix), is_list(Git) -> Test(filename:dirname(Mix));
        _ -> {skip, "needs mix and git (Debian: apt-get install elixir git)"}
    end.

%% Releases an empty project that depends on "epmesh" or "epmdless", and returns its script. mix
%% has an empty home, so it has neither rebar3 nor Hex.
mix_release(Bin, Dependency, Dir) ->
    Env = [
        {"PATH", Bin ++ ":" ++ os:getenv("PATH")},
        {"MIX_ENV", "prod"},
        {"MIX_REBAR3", false},
        {"MIX_HOME", filename:join(Dir, "home")}
    ],
    write(Dir, "mix.exs", [
        "defmodule MyApp.MixProject do\n"
        "  use Mix.Project\n"
        "  def project, do: [app: :my_app, version: \"0.1.0\", deps: [",
        block("```elixir\n{:" ++ Dependency, Dir),
        "]]\nend\n"
    ]),
    write(Dir, "config/config.exs", ["import Config\n", block("```elixir\nconfig :epmesh", Dir)]),
    write(Dir, "rel/vm.args.eex", flags()),
    write(Dir, "rel/remote.vm.args.eex", flags()),
    {0, _} = run(filename:join(Bin, "mix"), ["do", "deps.get", "+", "release"], Dir, Env),
    filename:join(Dir, "_build/prod/rel/my_app/bin/my_app").

%% The two lines for vm.args.
flags() ->
    block("```\n-start_epmd", "").

%% Returns the code block of docs/erlang-client.md that starts with Begin. The placeholder
%% REPOSITORY is replaced with a git repository created in Dir.
block(Begin, Dir) ->
    {ok, Page} = file:read_file(filename:join(epmesh_tree:root(), "docs/erlang-client.md")),
    [_, Rest] = string:split(Page, Begin),
    [Block | _] = string:split(Rest, "```"),
    [_, First] = string:split(Begin, "\n"),
    Text = [First, Block],
    case string:find(Text, "REPOSITORY") of
        nomatch -> Text;
        _ -> string:replace(Text, "REPOSITORY", ["file://", repository(Dir)])
    end.

%% Copies the client into a new git repository, because the source tree may not be a clone, or may
%% have uncommitted changes.
repository(Dir) ->
    Repository = filename:join(Dir, "repository"),
    Client = filename:join(Repository, "erlang-client"),
    ok = filelib:ensure_dir(filename:join(Client, "x")),
    Apps = filename:join(epmesh_tree:root(), "erlang-client/apps"),
    Git = fun(Args) -> {0, _} = run("git", Args, Repository, []) end,
    {0, _} = run("cp", ["-R", Apps, Client], Dir, []),
    Git(["init", "-q", "-b", "main"]),
    Git(["add", "."]),
    Git(["-c", "user.name=t", "-c", "user.email=t@localhost", "commit", "-q", "-m", "all"]),
    Repository.

write(Dir, Name, Text) ->
    File = filename:join(Dir, Name),
    ok = filelib:ensure_dir(File),
    ok = file:write_file(File, unicode:characters_to_binary(Text)).

run(Command, Args, Dir, Env) ->
    output(spawned(Command, Args, Dir, Env), <<>>).

spawned(Command, Args, Dir, Env) ->
    Executable = os:find_executable(Command),
    Options = [exit_status, binary, stderr_to_stdout, {args, Args}, {cd, Dir}],
    open_port({spawn_executable, Executable}, [{env, [{"LC_ALL", "C.UTF-8"} | Env]} | Options]).

ended(Process) ->
    {Status, _} = output(Process, <<>>),
    ?assertEqual(0, Status).

output(Process, Output) ->
    receive
        {Process, {data, Data}} ->
            output(Process, <<Output/binary, Data/binary>>);
        {Process, {exit_status, Status}} ->
            ct:log("~ts", [Output]),
            {Status, Output}
    end.

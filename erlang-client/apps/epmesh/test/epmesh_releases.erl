%% Compiles the client of the previous release from Git, for tests of mixed versions.
-module(epmesh_releases).

-export([previous/1]).

%% Returns a directory like lib/erlang of a package, for the last row of releases.tsv.
-spec previous(Dir :: file:filename()) -> {ok, file:filename()} | {skip, string()}.
previous(Dir) ->
    Commit = last_commit(),
    case os:find_executable("git") =/= false andalso is_in_git(Commit) of
        true -> {ok, compile(checkout(Commit, Dir), filename:join(Dir, "previous"))};
        false -> {skip, "needs git, and a clone with the history of the releases"}
    end.

compile(Tree, Lib) ->
    {0, _} = epmesh_project:run("sh", ["erlang-client/compile", Lib], Tree, []),
    Lib.

last_commit() ->
    {ok, Text} = file:read_file(filename:join(epmesh_tree:root(), "packaging/releases.tsv")),
    lists:last(string:lexemes(binary_to_list(Text), "\t\n")).

is_in_git(Commit) ->
    element(1, epmesh_project:run("git", ["cat-file", "-e", Commit], epmesh_tree:root(), [])) =:= 0.

checkout(Commit, Dir) ->
    Tree = filename:join(Dir, Commit),
    Script = "mkdir \"$1\" && git archive \"$0\" erlang-client | tar -x -C \"$1\"",
    {0, _} = epmesh_project:run("sh", ["-c", Script, Commit, Tree], epmesh_tree:root(), []),
    Tree.

%% Compiles the clients of earlier releases from Git, for tests of mixed versions.
-module(epmesh_releases).

-export([since/2, compile/2]).

%% Returns a directory like lib/erlang of a package, for Version and for each later release.
-spec since(Version :: string(), Dir :: file:filename()) ->
    {ok, [file:filename()]} | {skip, string()}.
since(Version, Dir) ->
    Commits = commits(Version),
    case os:find_executable("git") =/= false andalso lists:all(fun is_in_git/1, Commits) of
        true -> {ok, [compile(checkout(It, Dir), Dir ++ It ++ "-lib") || It <- Commits]};
        false -> {skip, "needs git, and a clone with the history of the releases"}
    end.

-spec compile(Tree :: file:filename(), Lib :: file:filename()) -> file:filename().
compile(Tree, Lib) ->
    {0, _} = epmesh_project:run("sh", ["erlang-client/compile", Lib], Tree, []),
    Lib.

commits(First) ->
    {ok, Text} = file:read_file(filename:join(epmesh_tree:root(), "packaging/releases.tsv")),
    Rows = [string:lexemes(Line, "\t") || Line <- string:lexemes(binary_to_list(Text), "\n")],
    [_ | _] = Since = lists:dropwhile(fun([Version | _]) -> Version =/= First end, Rows),
    [Commit || [_Version, Commit] <- Since].

is_in_git(Commit) ->
    element(1, epmesh_project:run("git", ["cat-file", "-e", Commit], epmesh_tree:root(), [])) =:= 0.

checkout(Commit, Dir) ->
    Tree = filename:join(Dir, Commit),
    Script = "mkdir \"$1\" && git archive \"$0\" erlang-client | tar -x -C \"$1\"",
    {0, _} = epmesh_project:run("sh", ["-c", Script, Commit, Tree], epmesh_tree:root(), []),
    Tree.

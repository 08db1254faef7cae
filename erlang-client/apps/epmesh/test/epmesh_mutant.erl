%% Mutation testing: runs a test with one piece of a module's source replaced, to show that the test
%% can fail.
-module(epmesh_mutant).

-export([with/4]).

-spec with(module(), Old :: string(), New :: string(), fun(() -> Result)) -> Result.
with(Module, Old, New, Test) ->
    Sources = filename:join(epmesh_tree:root(), "erlang-client/apps/epmesh/src"),
    [Path] = filelib:wildcard(lists:concat(["**/", Module, ".erl"]), Sources),
    {ok, Source} = file:read_file(filename:join(Sources, Path)),
    [Before, After] = string:split(Source, Old, all),
    File = filename:join(epmesh_world:tests(), "mutant.source"),
    ok = file:write_file(File, [Before, New, After]),
    {ok, Forms} = epp:parse_file(File, []),
    {ok, Module, Code} = compile:forms(Forms),
    _ = code:purge(Module),
    {module, Module} = code:load_binary(Module, File, Code),
    try
        Test()
    after
        _ = code:purge(Module),
        {module, Module} = code:load_file(Module)
    end.

%% All unit tests, for the script eunit and for rebar3.
%%
%% EUnit cancels a test after 5 s, whatever the limit of its group is, and OTP 25 has no option
%% against that. So each test gets its own limit here.
-module(epmesh_eunit).

-include("epmesh_test.hrl").

-export([main/0, tests/0, run/1]).

%% Writes the reports into the directory that follows -extra, and ends the VM.
-spec main() -> no_return().
main() ->
    [Dir] = init:get_plain_arguments(),
    case eunit:test(tests(), [{report, {eunit_surefire, [{dir, Dir}]}}]) of
        ok -> halt(0);
        _ -> halt(1)
    end.

-spec run([module()]) -> ok | error | {error, term()}.
run(Modules) ->
    eunit:test(lists:map(fun module/1, Modules)).

%% Returns all unit tests, and sets the client's timeouts to ?HANG.
-spec tests() -> [{Title :: string(), [tuple()]}].
tests() ->
    ok = epmesh_world:set_timeouts(#{all => ?HANG}),
    [_ | _] = Files = filelib:wildcard("erlang-client/apps/*/test/*_tests.erl", epmesh_tree:root()),
    [module(list_to_atom(filename:basename(File, ".erl"))) || File <- Files].

%% Uses the title that EUnit would give the module, because the report file is named after it.
module(Module) ->
    Names = [Name || {Name, 0} <- Module:module_info(exports)],
    Ends = fun(Suffix) -> [N || N <- Names, lists:suffix(Suffix, atom_to_list(N))] end,
    Tests = [bounded(fun Module:Name/0) || Name <- Ends("_test")],
    Generators = [{generator, fun() -> bounded(Module:Name()) end} || Name <- Ends("_test_")],
    {lists:concat(["module '", Module, "'"]), Tests ++ Generators}.

bounded(Test) when is_function(Test, 0) -> {timeout, ?CASE_SECONDS, Test};
bounded({Line, _} = Test) when is_integer(Line) -> {timeout, ?CASE_SECONDS, Test};
bounded({Title, Tests}) when is_list(Title) -> {Title, bounded(Tests)};
bounded({foreach, Setup, Cleanup, Tests}) -> {foreach, Setup, Cleanup, bounded(Tests)};
bounded(Tests) when is_list(Tests) -> lists:map(fun bounded/1, Tests).

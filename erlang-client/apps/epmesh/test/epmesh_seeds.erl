%% Runs a simulation with many seeds, and with the client's default timeouts.
-module(epmesh_seeds).

-export([first_failure/2, with_default_times/1, pick/1]).

-spec first_failure(Seeds :: pos_integer(), fun(() -> term())) ->
    none | {seed, pos_integer(), Reason :: term()}.
first_failure(Seeds, Scene) ->
    with_default_times(fun() -> first_failure(1, Seeds, Scene) end).

first_failure(Seed, Last, _Scene) when Seed > Last ->
    none;
first_failure(Seed, Last, Scene) ->
    _ = rand:seed(exsss, Seed),
    try Scene() of
        _ -> first_failure(Seed + 1, Last, Scene)
    catch
        error:Reason:Stack -> {seed, Seed, {Reason, hd(Stack)}}
    end.

-spec with_default_times(fun(() -> Result)) -> Result.
with_default_times(Test) ->
    {ok, Before} = application:get_env(epmesh, times),
    ok = application:set_env(epmesh, times, []),
    try
        Test()
    after
        application:set_env(epmesh, times, Before)
    end.

-spec pick([Choice, ...]) -> Choice.
pick(Choices) -> lists:nth(rand:uniform(length(Choices)), Choices).

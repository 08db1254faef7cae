%% Environment variables that apply to this VM only, and not to the nodes that it starts.
-module(epmesh_private_variable).

-export([value/1, claim/1]).

%% The value, or "" if the variable is not set.
-spec value(Name :: string()) -> string().
value(Name) ->
    os:getenv(Name, os:getenv(claimed(Name), "")).

%% Renames the variable, so that nodes started by this one (as with peer:start) do not inherit it.
%% The value stays in the environment, since nothing else survives init:restart.
-spec claim(Name :: string()) -> true.
claim(Name) ->
    case os:getenv(Name) of
        false ->
            true;
        Value ->
            true = os:putenv(claimed(Name), Value),
            os:unsetenv(Name)
    end.

claimed(Name) ->
    "_" ++ Name ++ "_" ++ os:getpid().

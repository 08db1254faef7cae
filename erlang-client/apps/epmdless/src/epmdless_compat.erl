%% COMPAT(0.9.0): what this library needs and the client of that release lacks. A release that
%% bundles the library may be started with the client of the previous package on its code path.
-module(epmdless_compat).

-export([advice/2]).

%% Writes a command for people to paste. A client that cannot quote the operands leaves them out.
-spec advice(Start :: string(), Operands :: [unicode:chardata()]) -> string().
advice(Start, Operands) ->
    case code:ensure_loaded(epmesh_shell_line) of
        {module, _} -> epmesh_shell_line:advice(Start, Operands);
        {error, _} -> "'" ++ Start ++ "'"
    end.

%% The ports in epmdless's environment variables and flags.
-module(epmdless_port).

-export([dist/0, proto/0, remsh/0, flag/0, first/1]).

-type given() :: {ok, inet:port_number()} | error.

%% The port of this node, or of all nodes: ERL_DIST_PORT.
-spec dist() -> given().
dist() ->
    read("ERL_DIST_PORT").

%% The port of this node with epmdless's old protocol.
-spec proto() -> given().
proto() ->
    read("EPMDLESS_DIST_PORT").

%% The port of the node that a remote shell connects to.
-spec remsh() -> given().
remsh() ->
    read("EPMDLESS_REMSH_PORT").

%% The port of all nodes: -erl_epmd_port.
-spec flag() -> given().
flag() ->
    case init:get_argument(erl_epmd_port) of
        {ok, [[Text] | _]} -> parse(Text);
        _ -> error
    end.

-spec first([given()]) -> given().
first([{ok, Port} | _]) -> {ok, Port};
first([error | Others]) -> first(Others);
first([]) -> error.

read(Variable) ->
    parse(os:getenv(Variable, "")).

parse(Text) ->
    try list_to_integer(Text) of
        Port when Port >= 1, Port =< 65535 -> {ok, Port};
        _ -> error
    catch
        error:badarg -> error
    end.

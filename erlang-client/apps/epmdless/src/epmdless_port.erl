%% The ports in epmdless's environment variables and flags.
-module(epmdless_port).

-export([dist/0, proto/0, remsh/0, fallback/1]).

-export_type([fallback/0]).

-type given() :: {ok, inet:port_number()} | error.
%% The port to try for an unknown node. A `fixed` port is always used. A `guess` is used only if the
%% epmd on the node's host does not report a port.
-type fallback() :: {guess | fixed, inet:port_number()} | none.

%% ERL_DIST_PORT: the port that this node listens on, and at which it expects unknown nodes.
-spec dist() -> given().
dist() ->
    read("ERL_DIST_PORT").

%% The port that this node listens on with -proto_dist epmdless_proto.
-spec proto() -> given().
proto() ->
    read("EPMDLESS_DIST_PORT").

%% The port of the node that a remote shell is meant for.
-spec remsh() -> given().
remsh() ->
    read("EPMDLESS_REMSH_PORT").

%% The port at which an epmd module expects the nodes that it does not know.
-spec fallback(epmdless_client | epmdless_static) -> fallback().
fallback(epmdless_client) ->
    case {first([remsh(), dist()]), flag()} of
        {{ok, Port}, error} -> {guess, Port};
        %% With -erl_epmd_port, erl_epmd returns the flag's port without asking any epmd. That would
        %% override a guess, so the variable's port is fixed.
        {{ok, Port}, {ok, _}} -> {fixed, Port};
        {error, _} -> none
    end;
fallback(epmdless_static) ->
    case first([dist(), epmesh_self:listen_port(), flag()]) of
        {ok, Port} when Port > 0 -> {fixed, Port};
        _ -> none
    end.

flag() ->
    case init:get_argument(erl_epmd_port) of
        {ok, [[Text] | _]} -> parse(Text);
        _ -> error
    end.

first([{ok, Port} | _]) -> {ok, Port};
first([_ | Others]) -> first(Others);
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

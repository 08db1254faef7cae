%% Implements the callbacks of epmesh_epmd that net_kernel calls while it starts: choosing a port to
%% listen on, and registering the node. The registration waits at most two seconds for the peer.
%% With EPMESH_VIA the node does not register.
-module(epmesh_listening).

-export([register_node/3, listen_port_please/2]).

-type name() :: epmesh_text:text().
-type host() :: epmesh_text:text() | inet:ip_address().

%% Driver: inet_tcp or inet6_tcp up to OTP 25, inet or inet6 since.
-spec register_node(name(), inet:port_number(), inet | inet6 | inet_tcp | inet6_tcp) ->
    {ok, Creation :: integer()} | {error, term()}.
register_node(Name, Port, _Driver) when not is_integer(Port); Port < 0; Port > 65535 ->
    {error, {bad_port, Name, Port}};
register_node(Name, Port, Driver) ->
    case epmesh_text:to_binary(Name) of
        {ok, Short} when Short =/= <<>> ->
            Creation = own_creation(),
            case register_own(own_name(Short), Port, family(Driver), Creation) of
                {ok, -1} -> {ok, Creation};
                Result -> Result
            end;
        _ ->
            {error, {bad_name, Name}}
    end.

register_own(Node, Port, Family, Creation) ->
    case {epmesh_situation:fact(registers), self() =:= whereis(net_kernel)} of
        {false, _} -> {ok, -1};
        {_, true} -> register_starting(Node, Port, Family, Creation);
        {_, false} -> epmesh_registration:register(Node, Port, Family, on_taken())
    end.

register_starting(Node, Port, Family, Creation) ->
    ok = epmesh_self:remember(#{
        node => Node, port => Port, family => Family, creation => Creation
    }),
    Result =
        case epmesh_situation:fact(has_own_epmd) of
            true -> register_in_container(Node, Port, Family, epmesh_situation:is_tool());
            false -> epmesh_registration:register(Node, Port, Family, on_taken())
        end,
    case Result of
        {ok, _} -> epmesh_boot:connect();
        {error, _} -> ok
    end,
    Result.

%% A new container often starts before the one that it replaces has stopped. So a duplicate name
%% fails the node's start only if the other node is in the same container.
register_in_container(Node, Port, Family, IsTool) ->
    case {epmesh_container:find(Node), on_taken()} of
        {{_, Other, _}, fail} when Other =/= Port ->
            {error, duplicate_name};
        _ when IsTool ->
            ok = epmesh_local_registration:register(background),
            epmesh_registration:register(Node, Port, Family, background);
        _ ->
            ok = epmesh_local_registration:register(wait),
            epmesh_registration:register(Node, Port, Family, start)
    end.

family(inet_tcp) -> inet;
family(inet6_tcp) -> inet6;
family(Family) -> Family.

%% Whether a duplicate name fails the node's start. As with erl_epmd, a node with a fixed port
%% starts anyway. So does a node that uses an epmdless module.
on_taken() ->
    case {init:get_argument(erl_epmd_port), epmesh_self:listen_port(), epmesh_self:is_epmdless()} of
        {error, undefined, false} -> fail;
        _ -> start
    end.

%% Picks a random creation before the peer is asked, because the node may have to start without an
%% answer. The creations 1 to 3 belong to releases before OTP 23.
own_creation() ->
    3 + rand:uniform(16#ffffffff - 3).

%% The port to listen on, or 0 to let the kernel choose. net_kernel calls this before it registers,
%% and passes the host part of its name only here.
-spec listen_port_please(name(), host()) -> {ok, inet:port_number()}.
listen_port_please(Name, Host) ->
    _ = remember_host(Name, Host),
    case {erl_epmd:listen_port_please(Name, Host), epmesh_self:listen_port()} of
        {Given, undefined} -> Given;
        {_, Fixed} -> Fixed
    end.

remember_host(Name, Host) ->
    case {epmesh_text:to_binary(Name), whereis(epmesh_sup)} of
        {{ok, Short}, Pid} when is_pid(Pid) -> epmesh_shared_state:set_host(Short, Host);
        _ -> ok
    end.

own_name(Short) ->
    case epmesh_text:full_name(Short, epmesh_shared_state:host(Short)) of
        {ok, Full} -> Full;
        error -> Short
    end.

%% Plain lookups, which the C epmd answers too. It logs requests that it does not know, such as a
%% session's first.
-module(epmesh_plain).

-export([start/1, node_type/2, port/2]).

-export_type([result/0]).

-import(epmesh_times, [ms/1]).

%% peer: only a peer finds full names. unknown: the node is registered with neither, so its name
%% says nothing.
-type result() :: peer | epmd | unknown | gone.

%% Finds out whether a peer has taken the place of the C epmd, by the caller's own full name. The
%% exit reason of the process is the result().
-spec start(binary()) -> {pid(), Monitor :: reference()}.
start(Node) ->
    spawn_monitor(fun() -> exit(ask(Node)) end).

ask(<<>>) ->
    unknown;
ask(Node) ->
    [Short | _] = binary:split(Node, <<"@">>),
    case is_known(Node) of
        true -> peer;
        false ->
            case is_known(Short) of
                true -> epmd;
                false -> unknown;
                gone -> gone
            end;
        gone -> gone
    end.

is_known(Name) ->
    {_, Mon} = epmesh_connector:start(inet),
    receive
        {'DOWN', Mon, process, _, {connected, Socket}} ->
            look_up(Socket, Name) =/= unknown;
        {'DOWN', Mon, process, _, _} ->
            gone
    end.

%% The type with which a node has registered at an epmd; all but the BEAM are hidden.
-spec node_type({inet:ip_address(), inet:port_number()}, string()) -> normal | hidden | unknown.
node_type(Epmd, Name) ->
    case look_up_at(Epmd, unicode:characters_to_binary(Name)) of
        {Type, _Port} -> Type;
        unknown -> unknown
    end.

%% The port with which a node has registered at an epmd.
-spec port({inet:ip_address() | string(), inet:port_number()}, Name :: binary()) ->
    {port, inet:port_number()} | unknown.
port(Epmd, Name) ->
    case look_up_at(Epmd, Name) of
        {_Type, Port} -> {port, Port};
        unknown -> unknown
    end.

look_up_at({Host, Port}, Name) ->
    case epmesh_resolver:connect(Host, Port, [binary, {active, false}], ms(plain_answer)) of
        {ok, Socket} -> look_up(Socket, Name);
        {error, _} -> unknown
    end.

%% PORT_PLEASE2_REQ and PORT2_RESP, docs/internals/epmd-protocol.md.
look_up(Socket, Name) ->
    _ = gen_tcp:send(Socket, <<(byte_size(Name) + 1):16, $z, Name/binary>>),
    Reply = gen_tcp:recv(Socket, 5, ms(plain_answer)),
    ok = gen_tcp:close(Socket),
    case Reply of
        {ok, <<$w, 0, Port:16, $M>>} -> {normal, Port};
        {ok, <<$w, 0, Port:16, _>>} -> {hidden, Port};
        _ -> unknown
    end.

%% Lookups in the standard EPMD protocol, which both a peer (the epmesh daemon) and Erlang's C epmd
%% answer. They avoid the error that the C epmd logs for each attempt to open a mesh session.
-module(epmesh_epmd_query).

-export([start/1, node_type/2, port/2]).

-export_type([result/0]).

-import(epmesh_times, [ms/1]).

%% What listens at the EPMD port. peer: it found this node's full name, which only a peer can. epmd:
%% it found only the short name. unknown: it found neither. gone: nothing listens.
-type result() :: peer | epmd | unknown | gone.

%% Finds out whether a peer has replaced the C epmd, by looking up this node's own full name. The
%% exit reason of the process is the result().
-spec start(binary()) -> {pid(), Monitor :: reference()}.
start(Node) ->
    spawn_monitor(fun() -> exit(ask(Node)) end).

ask(<<>>) ->
    unknown;
ask(Node) ->
    [Short | _] = binary:split(Node, <<"@">>),
    case probe(Node, peer) of
        unknown -> probe(Short, epmd);
        PeerOrGone -> PeerOrGone
    end.

probe(Name, IfFound) ->
    {_, Mon} = epmesh_connector:start(inet),
    receive
        {'DOWN', Mon, process, _, {connected, Socket}} ->
            case look_up(Socket, Name) of
                unknown -> unknown;
                _Found -> IfFound
            end;
        {'DOWN', Mon, process, _, _} ->
            gone
    end.

%% The type with which a node has registered at an epmd. BEAM nodes always register as normal, and
%% others, such as C nodes, as hidden.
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

%% PORT_PLEASE2_REQ and PORT2_RESP, as in the peer's RequestCodec and ResponseCodec.
look_up(Socket, Name) ->
    _ = gen_tcp:send(Socket, <<(byte_size(Name) + 1):16, $z, Name/binary>>),
    Reply = gen_tcp:recv(Socket, 5, ms(plain_answer)),
    ok = gen_tcp:close(Socket),
    case Reply of
        {ok, <<$w, 0, Port:16, $M>>} -> {normal, Port};
        {ok, <<$w, 0, Port:16, _>>} -> {hidden, Port};
        _ -> unknown
    end.

%% Finds a listener of the relay at which a node in a container can dial another node. A connection
%% that is not resumed then passes through no process of this node, so the kernel delivers its last
%% bytes even after halt().
%%
%% The listener has a random port, which a firewall or a NAT may hide. Distribution dials only once,
%% so the port is tested first.
-module(epmesh_relay_listener).

-export([find/1]).

-import(epmesh_times, [ms/1]).

-spec find(Node :: binary()) -> {ok, inet:ip_address(), inet:port_number()} | error.
find(Node) ->
    case epmesh_shared_state:has_timed_out(key(), ms(silent_peer)) of
        true -> error;
        false -> test(epmesh_session:request({listen, Node, epmesh_self:name()}, ms(ask)))
    end.

%% If the peer has another address than this node has dialled, a NAT is between them, and the
%% listener's address may belong to a different machine here.
test({ok, {route, {Address, Port}}}) ->
    case epmesh_shared_state:peer_address() of
        Address -> test(Address, Port);
        _ -> error
    end;
test(_NoListener) ->
    error.

%% The relay ignores a connection that closes before its first byte.
test(Address, Port) ->
    case gen_tcp:connect(Address, Port, [{active, false}], ms(listener)) of
        {ok, Socket} ->
            ok = gen_tcp:close(Socket),
            {ok, Address, Port};
        {error, Reason} ->
            ok = epmesh_shared_state:set_timed_out(key(), Reason =:= timeout),
            error
    end.

key() -> {?MODULE, epmesh_shared_state:peer_address()}.

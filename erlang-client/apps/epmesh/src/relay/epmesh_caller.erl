%% Sends this node's connections through its peer (the epmesh daemon), if epmesh_route has
%% chosen a proxy.
%%
%% An epmd module can only give distribution an address and a port, but the peer must first be told
%% which node to connect to. So each connection gets a listener on loopback, and a proxy process
%% (epmesh_carrier). The proxy does not interpret the bytes, so any protocol over TCP works,
%% including TLS.
-module(epmesh_caller).

-export([listen/3, accept/3]).

-export_type([key/0, cable/0]).

-import(epmesh_times, [ms/1]).

%% The key of a new stream, if the connection may be one.
-type key() :: {ok, epmesh_stream_auth:key()} | error | false.
-type cable() ::
    {stream, gen_tcp:socket(), Early :: binary(), epmesh_stream_auth:key()}
    | {ok, gen_tcp:socket(), Early :: binary()}
    | {error, epmesh_session:failure()}.
-type open() :: fun((Node :: binary(), key()) -> cable()).

%% Opens a loopback port that forwards one connection to Node. Open is called only when that
%% connection arrives.
-spec listen(Node :: binary(), inet | inet6, open()) ->
    {ok, inet:ip_address(), inet:port_number()} | {error, term()}.
listen(Node, Family, Open) ->
    Address = loopback(Family),
    case gen_tcp:listen(0, [{inet_backend, inet}, {ip, Address}, binary, {active, false}]) of
        {ok, Listener} ->
            {ok, Port} = inet:port(Listener),
            Acceptor = epmesh_carrier:spawn(fun ?MODULE:accept/3, [Listener, Node, Open]),
            ok = gen_tcp:controlling_process(Listener, Acceptor),
            Acceptor ! {owned, epmesh_setup_timer:find()},
            {ok, Address, Port};
        {error, Reason} ->
            report(Node, {listen, Reason}),
            {error, Reason}
    end.

loopback(inet) -> {127, 0, 0, 1};
loopback(inet6) -> {0, 0, 0, 0, 0, 0, 0, 1}.

-spec accept(gen_tcp:socket(), Node :: binary(), open()) -> ok.
accept(Listener, Node, Open) ->
    receive
        {owned, SetupTimer} -> ok = epmesh_setup_timer:take_over(SetupTimer)
    after ms(accept) -> exit(normal)
    end,
    Accepted = gen_tcp:accept(Listener, ms(accept)),
    ok = gen_tcp:close(Listener),
    case Accepted of
        {ok, Near} -> join(Near, Node, Open);
        {error, timeout} -> ok;
        {error, Reason} -> report(Node, {listen, Reason})
    end.

%% This process owns both sockets, so they close when it ends.
join(Near, Node, Open) ->
    Own = epmesh_self:name(),
    NewKey = epmesh_streams_api:join() andalso epmesh_stream_auth:new_key(),
    case Open(Node, NewKey) of
        {stream, Far, Early, Key} ->
            Caller = #{
                node => Own,
                creation => erlang:system_info(creation),
                forwarded => not epmesh_situation:fact(dials_directly),
                quiet => is_known_to_relay()
            },
            %% If sending fails, the carrier sees the socket close.
            _ = gen_tcp:send(Far, epmesh_stream_auth:first(Key, Caller)),
            Ends = #{role => caller, own => Own, other => Node},
            ok = epmesh_streams_api:rejoin(Ends, Key),
            Input = epmesh_chunks:read(Early, epmesh_chunks:new()),
            ok = epmesh_flush:watch(self()),
            Identity = #{ends => Ends, key => Key, forwarded => false, quiet => false},
            epmesh_carrier:stream(Near, Far, Input, Identity);
        {ok, Far, Early} ->
            ok = epmesh_streams_api:leave(),
            ok = epmesh_flush:watch(self()),
            epmesh_carrier:copy(Near, Far, Early);
        {error, Reason} ->
            report(Node, Reason)
    end.

%% Whether the relay can check that this node still runs when a cable breaks. If it cannot, the
%% target waits only a second for a new cable, so this node needs heartbeats to notice in time.
is_known_to_relay() ->
    maps:get(registered, epmesh_registration:info()) =:= mesh andalso
        epmesh_streams_api:is_reached().

%% Prints why a connection through EPMESH_VIA failed, since distribution gives no reason. This
%% bypasses the logger, because a remote shell that cannot connect halts before the logger has
%% written anything. A container prints nothing, since it may retry for days; epmesh:diagnose/1
%% gives the reason there.
report(Node, Reason) ->
    case epmesh_situation:fact(dials_directly) of
        false -> io:put_chars(standard_error, [epmesh_outage:explain(Node, Reason), $\n]);
        true -> ok
    end.

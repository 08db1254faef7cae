%% Sends this node's connections through its peer (the epmesh daemon). That applies in three cases:
%% with EPMESH_VIA, which is usually a forwarded port; for streams (resumable connections); and in a
%% container that cannot use epmesh_relay_listener.
%%
%% An epmd module can only give distribution an address and a port, but the peer must first be told
%% which node to connect to. So each connection gets a listener on loopback, and a proxy process
%% (epmesh_carrier). The proxy does not interpret the bytes, so any protocol over TCP works,
%% including TLS.
-module(epmesh_caller).

-export([carries/1, listen/2, check/1, explain/2]).
-export([accept/2]).

-import(epmesh_times, [ms/1]).

%% Whether a connection to this entry must go through the peer. A container connects directly if the
%% entry comes from a static-port rule, or has only a host name for the container to resolve.
-spec carries(epmesh:entry() | undefined) -> boolean().
carries(#{source := Source, address := Address}) when Source =/= static, is_tuple(Address) ->
    epmesh_situation:needs_peer();
carries(_) ->
    epmesh_situation:peer() =:= forwarded.

%% Whether the peer reaches a node's port.
-spec check(Node :: binary()) -> ok | {error, epmesh_session:failure()}.
check(Node) ->
    case epmesh_exchange:connect(Node, ms(join)) of
        {ok, Socket, _Early} -> gen_tcp:close(Socket);
        {error, _} = Error -> Error
    end.

%% Opens a loopback port that forwards one connection to Node. The peer is contacted only when that
%% connection arrives.
-spec listen(Node :: binary(), inet | inet6) ->
    {ok, inet:ip_address(), inet:port_number()} | {error, term()}.
listen(Node, Family) ->
    Address = loopback(Family),
    case gen_tcp:listen(0, [{inet_backend, inet}, {ip, Address}, binary, {active, false}]) of
        {ok, Listener} ->
            {ok, Port} = inet:port(Listener),
            Acceptor = epmesh_carrier:spawn(fun ?MODULE:accept/2, [Listener, Node]),
            ok = gen_tcp:controlling_process(Listener, Acceptor),
            Acceptor ! {owned, epmesh_setup_timer:find()},
            {ok, Address, Port};
        {error, Reason} ->
            report(Node, {listen, Reason}),
            {error, Reason}
    end.

loopback(inet) -> {127, 0, 0, 1};
loopback(inet6) -> {0, 0, 0, 0, 0, 0, 0, 1}.

-spec accept(gen_tcp:socket(), Node :: binary()) -> ok.
accept(Listener, Node) ->
    receive
        {owned, SetupTimer} -> ok = epmesh_setup_timer:adopt(SetupTimer)
    after ms(accept) -> exit(normal)
    end,
    Accepted = gen_tcp:accept(Listener, ms(accept)),
    ok = gen_tcp:close(Listener),
    case Accepted of
        {ok, Near} -> join(Near, Node);
        {error, timeout} -> ok;
        {error, Reason} -> report(Node, {listen, Reason})
    end.

%% This process owns both sockets, so they close when it ends.
join(Near, Node) ->
    Own = epmesh_self:name(),
    NewKey = epmesh_streams_api:join() andalso epmesh_stream_auth:new_key(),
    case open(Own, Node, NewKey) of
        {stream, Far, Early, Key} ->
            Caller = #{
                node => Own,
                creation => erlang:system_info(creation),
                forwarded => epmesh_situation:peer() =:= forwarded,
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

%% A node that can only connect through its peer tries once. Other nodes wait for a restarting peer,
%% and can fall back to another route.
open(Own, Node, Key) ->
    case epmesh_situation:needs_peer() of
        true ->
            connect(Own, Node, Key);
        false ->
            Take = fun(Route, HasTime) -> take(Route, HasTime, Own, Node, Key) end,
            epmesh_route:await(Node, inet, {stream, undefined}, Take)
    end.

take({stream, _}, _HasTime = true, Own, Node, Key) ->
    Result = connect(Own, Node, Key),
    case may_be_outage(Result, Node) of
        true -> discard(Result);
        false -> Result
    end;
take({Kind, _}, _HasTime, Own, Node, Key) when Kind =:= stream; Kind =:= last ->
    connect(Own, Node, Key);
take({plain, {Address, Port}}, _HasTime, _Own, _Node, _Key) ->
    dial(Address, Port);
take(Route, _HasTime, _Own, Node, _Key) ->
    case {Route, epmesh_names:endpoint(Node)} of
        {direct, {Address, Port, _}} -> dial(Address, Port);
        _ -> {error, closed}
    end.

may_be_outage({error, {refused, _}}, _Node) ->
    true;
may_be_outage({error, Reason}, _Node) ->
    Reason =:= no_peer orelse Reason =:= plain_epmd;
may_be_outage({ok, _Plain, _}, Node) ->
    %% A plain connection instead of a stream may mean that the relay bypassed the target's peer,
    %% because it has found that peer dead since the lookup.
    case epmesh_route:ask(Node, inet) of
        {outage, target, _} -> true;
        _ -> false
    end;
may_be_outage(_Stream, _Node) ->
    false.

discard({ok, Plain, _Early}) ->
    ok = gen_tcp:close(Plain),
    again;
discard({error, _}) ->
    again.

dial(Address, Port) ->
    Options = [{inet_backend, inet}, binary, {active, false}],
    case epmesh_resolver:connect(Address, Port, Options, join_ms()) of
        {ok, Far} -> {ok, Far, <<>>};
        {error, _} -> {error, closed}
    end.

connect(Own, Node, {ok, Key}) ->
    case epmesh_exchange:stream(Own, Node, open, join_ms()) of
        {stream, Far, Early} -> {stream, Far, Early, Key};
        {plain, Far, Early} -> {ok, Far, Early};
        {_EndedOrLater, _Far, _} -> {error, closed};
        {error, _} = Error -> Error
    end;
connect(_Own, Node, _NoStream) ->
    epmesh_exchange:connect(Node, join_ms()).

%% The timeout for connecting through the peer. It grows with net_setuptime, so that an attempt that
%% a cut has stalled can use nearly all the time that distribution allows.
join_ms() ->
    max(ms(join), net_kernel:connecttime() - 500).

%% Prints why a connection through EPMESH_VIA failed, since distribution gives no reason. This
%% bypasses the logger, because a remote shell that cannot connect halts before the logger has
%% written anything. A container prints nothing, since it may retry for days; epmesh:diagnose/1
%% gives the reason there.
report(Node, Reason) ->
    case epmesh_situation:peer() of
        forwarded -> io:put_chars(standard_error, [explain(Node, Reason), $\n]);
        _ -> ok
    end.

%% One sentence that says why a node was not reached, and what to do.
-spec explain(Node :: binary(), epmesh_session:failure() | {listen, term()}) -> unicode:chardata().
explain(Node, Reason) ->
    {Variable, Text} =
        case epmesh_situation:peer() of
            forwarded -> {"EPMESH_VIA", reason(Reason)};
            _ -> {"EPMESH_PEER", container_reason(Reason)}
        end,
    io_lib:format("epmesh: cannot reach ~ts through ~s=~ts: ~ts", [
        Node, Variable, os:getenv(Variable, ""), Text
    ]).

container_reason(Reason) when Reason =:= no_peer; Reason =:= plain_epmd ->
    "no peer answers there. Start it: its relay carries this node's connections.";
container_reason(Reason) when Reason =:= timeout; Reason =:= closed ->
    "the peer has not connected the node. Look for a cut with 'epmesh cables'.";
container_reason(Reason) ->
    reason(Reason).

reason({bad_peer, _}) ->
    "that is not an address (expected: HOST:PORT, an IPv6 address in brackets).";
reason(no_peer) ->
    "nothing answers there. Start the port forwarding, for example with ssh -L.";
reason(plain_epmd) ->
    "the port is forwarded, but no peer is at its other end. Forward it to a peer's EPMD port.";
reason(timeout) ->
    "no answer came in time. Check the port forwarding, and look for a cut with 'epmesh cables'.";
reason(closed) ->
    "the connection was closed. Check the forwarding, and look for a cut with 'epmesh cables'.";
reason({listen, Reason}) ->
    io_lib:format("no port could be opened on this machine's loopback (~0p).", [Reason]);
reason({_Code, Text}) ->
    Text.

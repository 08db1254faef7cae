%% Chooses the route of a new connection by asking this host's peer (the epmesh daemon). If that
%% peer or the target's peer is restarting, waits for it: a connection made in the meantime would
%% not be resumable, and would break at the next restart. Runs in the caller's process.
-module(epmesh_route).

-export([ask/2, await/4]).

-export_type([route/0, answer/0]).

-import(epmesh_times, [ms/1, now_ms/0]).

-type address() :: {inet:ip_address() | string(), inet:port_number()}.
%% - stream: a resumable connection through the relay. The address is the relay's listener, for a
%%   node that does not want a stream.
%% - last: as stream, but the wait for the target's peer has timed out. If that peer has just
%%   returned, it holds the connection until the target has registered.
%% - plain: an ordinary connection to this address.
-type route() :: {stream, address() | undefined} | {last | plain, address()} | direct | none.
%% During an outage, the answer says whose peer is down, and which route to use without waiting.
-type answer() :: route() | {outage, own | target, route()}.

-spec ask(Node :: binary(), inet | inet6) -> answer().
ask(Node, Family) ->
    case epmesh_session:request({route, Node, Family}, ms(ask)) of
        {ok, {stream_route, Address}} -> back(Node, {stream, Address});
        {ok, {route, undefined}} -> unless(epmesh_session:has_joined(), none);
        {ok, {route, Address}} -> {plain, Address};
        {ok, {outage, _Then, Address}} -> {outage, target, {plain, Address}};
        {error, Why} -> unless(not lists:member(Why, [no_peer, closed, timeout]), direct)
    end.

unless(_IsFinal = true, Route) -> Route;
unless(false, Route) -> {outage, own, Route}.

%% Waits for a route, and calls Take with it. A killed peer is still listed as up for a while, so
%% Take may discover an outage itself. If HasTime is true, Take can return `again` to keep waiting.
-spec await(Node :: binary(), inet | inet6, answer(), Take) -> Result when
    Take :: fun((route(), HasTime :: boolean()) -> again | Result).
await(Node, Family, First, Take) ->
    Deadline = now_ms() + min(ms(outage), net_kernel:connecttime() div 2),
    await(Node, Family, First, Take, Deadline).

await(Node, Family, Answer, Take, Deadline) ->
    case choose(Answer, Node, Family, Take, now_ms() < Deadline) of
        again ->
            timer:sleep(ms(poll)),
            await(Node, Family, ask_again(Answer, Node, Family), Take, Deadline);
        Result ->
            Result
    end.

choose({outage, Whose, Route}, Node, Family, Take, HasTime) ->
    Peer = peer(Whose, Node),
    case HasTime andalso epmesh_streams_api:awaits(Peer) of
        true ->
            case Whose of
                own -> epmesh_session:check_soon();
                target -> ok
            end,
            again;
        false ->
            ok = epmesh_streams_api:give_up(Peer),
            Take(without(Whose, Route, Node, Family), false)
    end;
choose(Route, _Node, _Family, Take, HasTime) ->
    Take(Route, HasTime).

without(own, direct, Node, _Family) ->
    case is_cut(Node) of
        true -> none;
        false -> direct
    end;
without(target, Route, Node, Family) ->
    case epmesh_streams_api:is_on() of
        true -> last_route(Route, Node, Family);
        false -> Route
    end;
without(own, Route, _Node, _Family) ->
    Route.

%% Asks with this node's name, because the peer allows a direct connection only if it can check that
%% no rule cuts the two nodes.
last_route(Otherwise, Node, Family) ->
    case epmesh_exchange:ask_as_node({route, Node, Family}, ms(ask)) of
        {ok, {outage, direct, _}} -> direct;
        {ok, {outage, relay, Address}} -> {last, Address};
        {ok, {stream_route, Address}} -> {last, Address};
        _ -> Otherwise
    end.

%% Keeps waiting after an outage, because a restarted peer may not have either node's registration
%% yet. If no outage was reported, a target that is no longer listed has stopped.
ask_again(Before, Node, Family) ->
    IsRegistered = maps:get(registered, epmesh_registration:info()) =:= mesh,
    case {Before, ask(Node, Family)} of
        {{outage, _, _}, none} -> {outage, target, none};
        {_, {plain, _} = Route} -> unless(IsRegistered, Route);
        {_, Other} -> Other
    end.

peer(own, _Node) ->
    own;
peer(target, Node) ->
    case epmesh_names:info(Node) of
        #{peer := Peer} -> Peer;
        undefined -> Node
    end.

back(Node, Route) ->
    ok = epmesh_streams_api:back([own, peer(target, Node)]),
    Route.

%% Asks the target's peer whether a rule cuts the two nodes, because the local peer is down. All
%% peers have the same rules, and reveal a cut in their answer to any client's `resume` request.
is_cut(Node) ->
    case epmesh_names:info(Node) of
        #{peer := Peer, address := Address} when is_binary(Peer), is_tuple(Address) ->
            Port = epmesh_connector:epmd_port(),
            is_cut(Node, gen_tcp:connect(Address, Port, [binary, {active, false}], ms(rules)));
        _ ->
            false
    end.

is_cut(Node, {ok, Socket}) ->
    Answer = epmesh_exchange:ask_over(Socket, {connect, Node, resume, undefined}, ms(rules)),
    ok = gen_tcp:close(Socket),
    lists:member(Answer, [{ok, {cable, later}}, {ok, {cable, ended}}]);
is_cut(_Node, {error, _NoPeer}) ->
    false.

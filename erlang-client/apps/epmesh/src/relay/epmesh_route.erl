%% Decides the route of a connection if a relay is involved. This is the callback by which the relay
%% replaces the address of a lookup, and the client's README has its decisions as a table.
%%
%% If this node's peer (the epmesh daemon) or the target's peer is restarting, the caller waits for
%% it. A connection made meanwhile would not be resumable, and would break at the next restart.
-module(epmesh_route).

-export([address/1, choose/3, proxy/2, open_cable/2]).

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

-type found() :: epmesh_lookup:found().
%% Each fact is read at most once and only if the decision needs it, because most cost a request.
%% - on_loopback, direct, reach: see epmesh_lookup:destination().
%% - is_carried: whether a container's connection to the node must go through the peer.
%% - loopback_route, route: the peer's route, for on_loopback and for direct.
-type facts() :: #{
    on_loopback := fun(() -> found()),
    direct := fun(() -> found()),
    reach := fun((epmesh_names:endpoint()) -> found()),
    is_carried := fun(() -> boolean()),
    loopback_route := fun(() -> answer()),
    route := fun(() -> answer())
}.
%% - stream: through a proxy, or else at the relay's own listener.
%% - relay: like stream, but the peer has not opened a listener yet.
%% - outage: the node's peer or this one's is restarting. Direct is the address that needs neither.
-type way() :: relay | {dial | stream, found()} | {outage, answer(), Direct :: found()}.

-spec address(epmesh_lookup:destination()) -> {dial | relayed, found()}.
address(#{node := Node, family := Family, listed := undefined}) ->
    {relayed, proxy(Node, Family)};
address(#{node := Node, family := Family, listed := Listed} = Destination) ->
    Ask = fun() -> ask(Node, Family) end,
    Facts = (maps:with([on_loopback, direct, reach], Listed))#{
        is_carried => fun() -> is_carried(Node) end, loopback_route => Ask, route => Ask
    },
    Way = choose(map_get(relay, Listed), epmesh_situation:fact(shares_host), Facts),
    open(Way, Destination, Facts).

is_carried(Node) ->
    case epmesh_directory:lookup(Node) of
        {ok, Entry} -> epmesh_situation:needs_peer(Entry);
        {error, _} -> true
    end.

%% Chooses the way to a listed node, without effects. A node such as x@localhost that is listed at
%% another address may share this node's loopback, so that route is asked for first.
-spec choose(offered | required, MayWait :: boolean(), facts()) -> way().
choose(Relay, MayWait, #{on_loopback := OnLoopback, is_carried := IsCarried} = Facts) ->
    Way = by_answer(OnLoopback(), map_get(loopback_route, Facts), MayWait, Facts),
    case leaves_loopback(Way) of
        true -> by_entry(Relay =:= required andalso IsCarried(), MayWait, Facts);
        false -> Way
    end.

by_entry(_IsCarried = true, _MayWait, _Facts) ->
    relay;
by_entry(false, MayWait, #{direct := Direct, route := Ask} = Facts) ->
    by_answer(Direct(), Ask, MayWait, Facts).

leaves_loopback({dial, {ok, Address, _, _}}) -> not epmesh_this_host:is_loopback(Address);
leaves_loopback({dial, {error, _}}) -> true;
leaves_loopback(_StreamOrOutage) -> false.

by_answer({error, _} = Error, _Ask, _MayWait, _Facts) ->
    {dial, Error};
by_answer(Direct, Ask, MayWait, Facts) ->
    case Ask() of
        {outage, _Whose, _Route} = Outage when MayWait -> {outage, Outage, Direct};
        {outage, _Whose, Route} -> by_route(Route, Direct, Facts);
        Route -> by_route(Route, Direct, Facts)
    end.

by_route(direct, Direct, _Facts) ->
    {dial, Direct};
by_route(none, _Direct, _Facts) ->
    {dial, {error, no_way}};
by_route({plain, {Address, Port}}, {ok, _, _, Version}, #{reach := Reach}) ->
    {dial, Reach({Address, Port, Version})};
by_route({_StreamOrLast, {Address, Port}}, {ok, _, _, Version}, #{reach := Reach}) ->
    {stream, Reach({Address, Port, Version})}.

open({dial, _} = Dial, _Destination, _Facts) ->
    Dial;
open({outage, {outage, _, Route}, Direct}, #{purpose := diagnosis} = Destination, Facts) ->
    open(by_route(Route, Direct, Facts), Destination, Facts);
open({outage, Outage, Direct}, #{node := Node, family := Family} = Destination, Facts) ->
    Route = await(Node, Family, Outage, fun(It, _HasTime) -> It end),
    open(by_route(Route, Direct, Facts), Destination, Facts);
%% A node without a name cannot identify itself to the peer, which needs that to apply cuts. So it
%% uses the relay's listener, where the relay reads its host from the handshake.
open({stream, Listener}, #{node := Node, family := Family, purpose := Purpose}, _Facts) ->
    MayHaveStream = Purpose =:= connection andalso node() =/= nonode@nohost,
    case MayHaveStream andalso epmesh_streams_api:have_room() of
        true -> {relayed, proxy(Node, Family)};
        false -> {relayed, Listener}
    end;
open(relay, #{node := Node, family := Family}, #{reach := Reach}) ->
    case listener(Node, Reach, epmesh_streams_api:is_on()) of
        {ok, _, _, _} = Listener -> {relayed, Listener};
        _StreamOrNoListener -> {relayed, proxy(Node, Family)}
    end.

listener(_Node, _Reach, _HasStreams = true) ->
    error;
listener(Node, Reach, false) ->
    case epmesh_relay_listener:find(Node) of
        {ok, Address, Port} -> Reach({Address, Port, version(Node)});
        error -> error
    end.

%% Opens a loopback port that leads to the node through the peer.
-spec proxy(Node :: binary(), inet | inet6) -> found().
proxy(Node, Family) ->
    case epmesh_caller:listen(Node, Family, fun ?MODULE:open_cable/2) of
        {ok, Address, Port} -> {ok, Address, Port, version(Node)};
        Error -> Error
    end.

version(Node) ->
    case epmesh_names:endpoint(Node) of
        {_, _, Version} -> Version;
        undefined -> 6
    end.

%% The route of a connection that has arrived at its proxy.

%% A node that can only connect through its peer tries once. Other nodes wait for a restarting peer,
%% and can fall back to another route.
-spec open_cable(Node :: binary(), epmesh_caller:key()) -> epmesh_caller:cable().
open_cable(Node, Key) ->
    Own = epmesh_self:name(),
    case epmesh_situation:needs_peer() of
        true ->
            connect(Own, Node, Key);
        false ->
            Take = fun(Route, HasTime) -> take(Route, HasTime, Own, Node, Key) end,
            await(Node, inet, {stream, undefined}, Take)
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
    case ask(Node, inet) of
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
    case epmesh_streams_api:dial(Own, Node, open, join_ms()) of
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

%% Asking the peer, and waiting for it.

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
    case try_route(Answer, Node, Family, Take, now_ms() < Deadline) of
        again ->
            timer:sleep(ms(poll)),
            await(Node, Family, ask_again(Answer, Node, Family), Take, Deadline);
        Result ->
            Result
    end.

try_route({outage, Whose, Route}, Node, Family, Take, HasTime) ->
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
try_route(Route, _Node, _Family, Take, HasTime) ->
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

%% Chooses the way of a new connection by asking this host's peer, and waits for a peer on that way
%% that restarts. A plain cable made meanwhile would end at the next restart. Runs in the caller's
%% process.
-module(epmesh_route).

-export([ask/2, await/4]).

-export_type([way/0, answer/0]).

-import(epmesh_times, [ms/1]).

-type address() :: {inet:ip_address() | string(), inet:port_number()}.
%% stream: the address serves a node that wants none. last: the same, but the wait for the node's
%% peer is over. If that has just returned, it holds the call until the node has registered.
-type way() :: {stream, address() | undefined} | {last | plain, address()} | direct | none.
%% During an outage: whose peer is away, and the way for a node that does not wait.
-type answer() :: way() | {outage, own | target, way()}.

-spec ask(Node :: binary(), inet | inet6) -> answer().
ask(Node, Family) ->
    case epmesh_session:request({route, Node, Family}, ms(ask)) of
        {ok, {stream_route, Address}} -> back(Node, {stream, Address});
        {ok, {route, undefined}} -> unless(epmesh_session:has_joined(), none);
        {ok, {route, Address}} -> {plain, Address};
        {ok, {outage, _Then, Address}} -> {outage, target, {plain, Address}};
        {error, Why} -> unless(not lists:member(Why, [no_peer, closed, timeout]), direct)
    end.

unless(_IsFinal = true, Way) -> Way;
unless(false, Way) -> {outage, own, Way}.

%% Waits until there is a way, and has Take use it. A peer that was killed counts as running for a
%% while, so Take may find an outage too. If there is time left, it can then return `again`.
-spec await(Node :: binary(), inet | inet6, answer(), Take) -> Result when
    Take :: fun((way(), HasTime :: boolean()) -> again | Result).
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

choose({outage, Whose, Way}, Node, Family, Take, HasTime) ->
    Peer = peer(Whose, Node),
    case HasTime andalso epmesh_streams_api:awaits(Peer) of
        true ->
            _ = Whose =:= own andalso epmesh_session:hurry(),
            again;
        false ->
            ok = epmesh_streams_api:give_up(Peer),
            Take(without(Whose, Way, Node, Family), false)
    end;
choose(Way, _Node, _Family, Take, HasTime) ->
    Take(Way, HasTime).

without(own, direct, Node, _Family) ->
    case is_cut(Node) of
        true -> none;
        false -> direct
    end;
without(target, Way, Node, Family) ->
    %% The peer allows a direct connection only to a caller whose rules it can check.
    Request = {route, Node, Family},
    case epmesh_streams_api:is_on() andalso epmesh_exchange:ask_as_node(Request, ms(ask)) of
        {ok, {outage, direct, _}} -> direct;
        {ok, {outage, relay, Address}} -> {last, Address};
        {ok, {stream_route, Address}} -> {last, Address};
        _ -> Way
    end;
without(own, Way, _Node, _Family) ->
    Way.

%% A peer that is back may not have either node's registration yet. But if no outage was reported,
%% a node that is no longer listed has ended.
ask_again(Before, Node, Family) ->
    IsRegistered = maps:get(registered, epmesh_registration:info()) =:= mesh,
    case {Before, ask(Node, Family)} of
        {{outage, _, _}, none} -> {outage, target, none};
        {_, {plain, _} = Way} -> unless(IsRegistered, Way);
        {_, Other} -> Other
    end.

peer(own, _Node) ->
    own;
peer(target, Node) ->
    case epmesh_names:info(Node) of
        #{peer := Peer} -> Peer;
        undefined -> Node
    end.

back(Node, Way) ->
    ok = epmesh_streams_api:back([own, peer(target, Node)]),
    Way.

%% The target's peer has the same rules as this node's own. It tells any reader whether they keep a
%% pair from resuming.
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

now_ms() -> erlang:monotonic_time(millisecond).

%% Decides how a connection gets to a node. The client's README has these decisions as a table.
%%
%% This module has no effects. It reads each fact from a function, at most once and only if the
%% decision needs it, because most facts cost a request. A request can open the session with the
%% peer, so the state of the relay is no fact of its own: it comes with the entry.
-module(epmesh_way).

-export([choose/1, on_this_host/2, by_route/3]).

-export_type([way/0, fact/0, facts/0]).

-type found() :: epmesh_lookup:found().
%% - peer: epmesh_situation:peer/0.
%% - is_tunnel: whether a shell with a fixed port dials a loopback name.
%% - in_container: the node's endpoint at the epmd on loopback, `reserved` or `undefined`.
%% - is_relayed: whether the mesh lists that node, and its connections must pass the relay.
%% - listing: the mesh's entry with epmesh_situation:relay/0, or `unlisted`. If the name means a
%%   node that the peer does not lead to, `outside` with its address.
%% - on_loopback: where the entry would be if its node shared this node's loopback, or an error.
%% - is_carried: whether a container's connection to the node goes through the peer.
%% - direct: the entry's address. epmesh_lookup may still choose another network for it.
%% - loopback_route, route: the peer's route, for on_loopback and for direct.
%% - reach: an endpoint in the address family of distribution.
-type fact() ::
    peer | is_tunnel | in_container | listing | is_carried | loopback_route | route
    | {is_relayed, inet:port_number()}
    | {on_loopback | direct, epmesh_codec:node_record()}
    | {reach, epmesh_names:endpoint()}.
-type facts() :: fun((fact()) -> term()).
%% - by_host_name: as erl_epmd does. unlisted: the same, or beside the host's mappings.
%% - proxy: through epmesh_caller. stream: the same, or else at the relay's own listener.
%% - relay: like stream, but the peer has not opened a listener yet.
%% - outage: the node's peer or this one's is restarting. Direct is the address that needs neither.
-type way() ::
    by_host_name | unlisted | proxy | relay
    | {dial | stream, found()}
    | {outage, epmesh_route:answer(), Direct :: found()}.

%% Returns the way, and the mesh's entry if the way was chosen by one.
-spec choose(facts()) -> {way(), epmesh_codec:node_record() | undefined}.
choose(Facts) ->
    Peer = Facts(peer),
    case on_this_host(Peer, Facts) of
        behind_peer -> {proxy, undefined};
        tunnel -> {by_host_name, undefined};
        not_running -> {{dial, {error, not_running}}, undefined};
        {neighbour, Endpoint} -> {{dial, Facts({reach, Endpoint})}, undefined};
        elsewhere -> in_mesh(Facts(listing), Peer, Facts)
    end.

%% Finds the nodes for which the mesh is not asked. A neighbour runs in this container, or on this
%% host without a peer.
-spec on_this_host(local | remote | forwarded, facts()) ->
    behind_peer | tunnel | not_running | elsewhere | {neighbour, epmesh_names:endpoint()}.
on_this_host(forwarded, _Facts) ->
    behind_peer;
on_this_host(Peer, Facts) ->
    case Facts(is_tunnel) of
        true -> tunnel;
        false when Peer =:= remote -> in_container(Facts(in_container), Facts);
        false -> elsewhere
    end.

in_container(undefined, _Facts) ->
    elsewhere;
in_container(reserved, _Facts) ->
    not_running;
%% Cuts and delays also apply between two nodes of one container.
in_container({_, Port, _} = Endpoint, Facts) ->
    case Facts({is_relayed, Port}) of
        true -> elsewhere;
        false -> {neighbour, Endpoint}
    end.

in_mesh(unlisted, _Peer, _Facts) ->
    {unlisted, undefined};
in_mesh({outside, Found}, _Peer, _Facts) ->
    {{dial, Found}, undefined};
%% A node such as x@localhost that is listed at another address may share this node's loopback. Only
%% the peer can tell.
in_mesh({Listed, Relay}, Peer, Facts) ->
    MayWait = Relay =/= none andalso Peer =:= local,
    Way = ask_route(loopback_route, Facts({on_loopback, Listed}), MayWait, Facts),
    case leaves_loopback(Way) of
        true -> {by_entry(Listed, Relay, MayWait, Facts), Listed};
        false -> {Way, Listed}
    end.

leaves_loopback({dial, {ok, Address, _, _}}) -> not epmesh_this_host:is_loopback(Address);
leaves_loopback({dial, {error, _}}) -> true;
leaves_loopback(_StreamOrOutage) -> false.

by_entry(Listed, none, _MayWait, Facts) ->
    {dial, Facts({direct, Listed})};
by_entry(Listed, Relay, MayWait, Facts) ->
    case Relay =:= required andalso Facts(is_carried) of
        true -> relay;
        false -> ask_route(route, Facts({direct, Listed}), MayWait, Facts)
    end.

ask_route(_Fact, {error, _} = Error, _MayWait, _Facts) ->
    {dial, Error};
ask_route(Fact, Direct, MayWait, Facts) ->
    case Facts(Fact) of
        {outage, _Whose, _Route} = Outage when MayWait -> {outage, Outage, Direct};
        {outage, _Whose, Route} -> by_route(Route, Direct, Facts);
        Route -> by_route(Route, Direct, Facts)
    end.

%% `last` is a final attempt at a stream, after the wait for the remote peer has timed out.
-spec by_route(epmesh_route:route(), Direct :: found(), facts()) -> {dial | stream, found()}.
by_route(direct, Direct, _Facts) ->
    {dial, Direct};
by_route(none, _Direct, _Facts) ->
    {dial, {error, no_way}};
by_route({plain, {Address, Port}}, {ok, _, _, Version}, Facts) ->
    {dial, Facts({reach, {Address, Port, Version}})};
by_route({Kind, {Address, Port}}, {ok, _, _, Version}, Facts) when Kind =:= stream; Kind =:= last ->
    {stream, Facts({reach, {Address, Port, Version}})}.

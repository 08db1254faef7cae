%% Decides where a node is. The client's README has these decisions as a table.
%%
%% This module has no effects. It reads each fact from a function, at most once and only if the
%% decision needs it, because most facts cost a request.
-module(epmesh_location).

-export([locate/2, on_this_host/2]).

-export_type([location/0, listing/0, facts/0]).

%% - is_fixed_port: whether a shell with a fixed port dials a loopback name.
%% - in_container: the node's endpoint at the epmd on loopback, if it has one.
%% - is_relayed: whether the mesh lists the node with that port, and a relay must carry its
%%   connections.
%% - on_loopback: where the entry's node would be if it shared this node's loopback, or an error.
%% - route: where the peer says that this node reaches the other.
%% - reach: an endpoint in the address family of distribution.
-type facts() :: #{
    is_fixed_port := fun(() -> boolean()),
    in_container := fun(() -> epmesh_names:endpoint() | reserved | undefined),
    is_relayed := fun((inet:port_number()) -> boolean()),
    listing := fun(() -> listing()),
    on_loopback := fun((epmesh_codec:node_record()) -> found()),
    route := fun(() -> {ok, epmesh_codec:answer()} | {error, epmesh_session:failure()}),
    reach := fun((epmesh_names:endpoint()) -> found())
}.
-type found() :: epmesh_lookup:found().
%% The request for an entry can open the session, so the state of the relay comes with the entry.
%% outside: the name means a node that the peer does not lead to.
-type listing() ::
    {listed, epmesh_codec:node_record(), epmesh_situation:relay()} | {outside, found()} | unlisted.
%% in_container also stands for a node of this host, if that has no peer.
-type here() :: fixed_port | not_running | {in_container, epmesh_names:endpoint()}.
-type location() ::
    behind_peer | here() | listing() | {on_loopback, epmesh_codec:node_record(), found()}.

-spec locate(epmesh_situation:facts(), facts()) -> location().
locate(#{dials_directly := false}, _Facts) ->
    behind_peer;
locate(Situation, #{listing := Listing} = Facts) ->
    case on_this_host(Situation, Facts) of
        elsewhere -> in_mesh(Listing(), Facts);
        Here -> Here
    end.

%% Finds the nodes for which the mesh is not asked.
-spec on_this_host(epmesh_situation:facts(), facts()) -> here() | elsewhere.
on_this_host(#{has_own_epmd := HasOwnEpmd}, #{is_fixed_port := IsFixedPort} = Facts) ->
    case IsFixedPort() of
        true -> fixed_port;
        false when HasOwnEpmd -> in_container(Facts);
        false -> elsewhere
    end.

in_container(#{in_container := Find, is_relayed := IsRelayed}) ->
    case Find() of
        undefined ->
            elsewhere;
        reserved ->
            not_running;
        %% Cuts and delays also apply between two nodes of one container.
        {_, Port, _} = Endpoint ->
            case IsRelayed(Port) of
                true -> elsewhere;
                false -> {in_container, Endpoint}
            end
    end.

%% A node such as x@localhost that is listed at another address may share this node's loopback. Only
%% the peer can tell. With a relay, the callback of the lookup asks that.
in_mesh({listed, Listed, none} = Listing, #{on_loopback := OnLoopback} = Facts) ->
    case confirm(OnLoopback(Listed), Facts) of
        {ok, _, _, _} = Found -> {on_loopback, Listed, Found};
        _ -> Listing
    end;
in_mesh(Listing, _Facts) ->
    Listing.

%% While the peer does not answer, the name is taken literally.
confirm({ok, _, _, Version} = Literal, #{route := Route, reach := Reach}) ->
    case Route() of
        {ok, {route, undefined}} -> error;
        {ok, {route, {Address, Port}}} -> only_loopback(Reach({Address, Port, Version}));
        {ok, {outage, _, {Address, Port}}} -> only_loopback(Reach({Address, Port, Version}));
        {ok, {stream_route, {Address, Port}}} -> Reach({Address, Port, Version});
        {error, _} -> only_loopback(Literal)
    end;
confirm(_NoLoopbackName, _Facts) ->
    error.

only_loopback({ok, Address, _, _} = Found) -> epmesh_this_host:is_loopback(Address) andalso Found;
only_loopback(Error) -> Error.

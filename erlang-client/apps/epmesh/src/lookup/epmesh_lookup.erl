%% Tells distribution which address and port to dial for a node, as erl_epmd otherwise does. A
%% lookup has three steps, and none calls an earlier one: locate/1 finds the node, way/2 chooses how
%% to get there, and open/3 turns that into an address. The client's README has the table of
%% decisions.
%%
%% A step gathers a fact only when it needs it. Most facts cost a request, and a request can open
%% the session with the peer (the epmesh daemon), which changes epmesh_situation:relay/0.
-module(epmesh_lookup).

-export([address_please/3, plain_address/3, port_please/3, names/1]).
-export([reach/2, resolve/2, loopback_host/1]).

-import(epmesh_resolver, [within/2]).
-import(epmesh_times, [ms/1]).

-type name() :: epmesh_text:text().
-type host() :: epmesh_text:text() | inet:ip_address().
-type found() ::
    {ok, inet:ip_address(), inet:port_number(), Version :: 5..6}
    | {ok, inet:ip_address()}
    | {error, term()}.
%% neighbour: the node runs in this container, or on this host without a peer.
-type location() ::
    behind_peer | tunnel | not_running | unlisted
    | {neighbour, epmesh_names:endpoint()}
    | {listed, epmesh_codec:node_record()}.
%% proxy: through epmesh_caller. stream: the same, or else at the relay's own listener. relay: like
%% stream, but the peer has not opened a listener yet.
-type way() :: {dial, found()} | proxy | relay | {stream, Relay :: found()}.
%% The node's peer or this one's is restarting. Direct is the address that needs neither.
-type outage() :: {outage, epmesh_route:answer(), Direct :: found()}.

-record(lookup, {
    node :: binary(), host :: host(), family :: inet | inet6, purpose :: connection | diagnosis
}).

%% Where a node is: address, port and version if the mesh knows it, otherwise only the address of
%% its host's name.
-spec address_please(name(), host(), inet | inet6) -> found().
address_please(Name, Host, Family) -> look_up(Name, Host, Family, connection).

%% Like address_please/3, but returns the relay's own listener in place of the single-use port of a
%% stream, and does not wait during an outage. Used by epmesh:diagnose/1.
-spec plain_address(name(), host(), inet | inet6) -> found().
plain_address(Name, Host, Family) -> look_up(Name, Host, Family, diagnosis).

look_up(Name, Host, Family, Purpose) ->
    case {epmesh_text:full_name(Name, Host), self() =:= whereis(net_kernel)} of
        {error, _} ->
            resolve(Host, Family);
        {{ok, Node}, true} ->
            for_net_kernel(Node, Family);
        {{ok, Node}, false} ->
            Lookup = #lookup{node = Node, host = Host, family = Family, purpose = Purpose},
            Location = locate(Node),
            open(after_outage(way(Location, Lookup), Lookup), Location, Lookup)
    end.

%% In OTP 24 and 25, net_kernel first checks that the node may have an address. It must never wait,
%% so it gets a cached or a dummy one. The process that connects then asks again.
for_net_kernel(Node, Family) ->
    IsInMesh = epmesh_situation:peer() =/= forwarded andalso not is_tunnel(Node),
    case IsInMesh andalso epmesh_directory:cached(Node) of
        {_, Endpoint, _} ->
            ByName = by_loopback_name(Node, Endpoint, Family),
            case {is_loopback(ByName), epmesh_situation:relay()} of
                {true, _} -> ByName;
                {false, required} -> {ok, any(Family)};
                {false, _} -> listed_or_any(Endpoint, Family)
            end;
        _ ->
            {ok, any(Family)}
    end.

%% If the listed address is of the other family, the node's host may still have a usable one.
listed_or_any(Endpoint, Family) ->
    case reach(Endpoint, Family) of
        {error, eafnosupport} -> {ok, any(Family)};
        Found -> Found
    end.

%% Step 1: where the node is.

-spec locate(Node :: binary()) -> location().
locate(Node) ->
    Peer = epmesh_situation:peer(),
    case Peer =:= forwarded orelse on_this_host(Node, Peer) of
        true -> behind_peer;
        elsewhere -> in_mesh(Node, epmesh_directory:cached(Node));
        Here -> Here
    end.

on_this_host(Node, Peer) ->
    case is_tunnel(Node) of
        true -> tunnel;
        false when Peer =:= remote -> in_container(Node, epmesh_container:find(Node));
        false -> elsewhere
    end.

%% A remote shell with a fixed port and a loopback target, such as app@127.0.0.1, wants whatever
%% listens at that port, often a tunnel. It must not reach a local node of the same name instead.
is_tunnel(Node) -> epmesh_self:dials_fixed_port() andalso loopback_host(Node) =/= error.

in_container(Node, undefined) ->
    case epmesh_container:is_reserved(Node) of
        true -> not_running;
        false -> elsewhere
    end;
%% Cuts and delays also apply between two nodes of one container. So they connect through the relay,
%% provided that the mesh's entry for the name is this container's node.
in_container(Node, {_, Port, _} = Endpoint) ->
    MayBeRelayed = epmesh_situation:relay() =:= required andalso not epmesh_situation:is_tool(),
    case MayBeRelayed andalso is_listed_here(Node, Port) of
        true -> elsewhere;
        false -> {neighbour, Endpoint}
    end.

is_listed_here(Node, Port) ->
    case {epmesh_session:info(), epmesh_names:info(Node)} of
        {#{peer := Peer}, #{peer := Peer, port := Port, address := At, conflicting := false}} ->
            lists:member(At, epmesh_this_host:addresses());
        _ ->
            false
    end.

in_mesh(Node, _Cached = undefined) ->
    case epmesh_directory:ask(Node, ms(ask)) of
        {ok, {_, _, _} = Record} -> {listed, Record};
        _ -> unlisted
    end;
in_mesh(_Node, Cached) ->
    {listed, Cached}.

%% Step 2: how to get there.

-spec way(location(), #lookup{}) -> way() | outage().
way(behind_peer, _Lookup) ->
    proxy;
way(tunnel, #lookup{host = Host, family = Family}) ->
    {dial, resolve(Host, Family)};
way({neighbour, Endpoint}, #lookup{family = Family}) ->
    {dial, reach(Endpoint, Family)};
way(not_running, _Lookup) ->
    {dial, {error, not_running}};
way(unlisted, #lookup{node = Node, host = Host, family = Family}) ->
    {dial, resolve_unlisted(Node, Host, Family)};
way({listed, {_, Endpoint, _} = Listed}, #lookup{node = Node, family = Family} = Lookup) ->
    case ask_route(by_loopback_name(Node, Endpoint, Family), Lookup) of
        {dial, Found} = Way ->
            case is_loopback(Found) of
                true -> Way;
                false -> by_entry(Listed, Lookup)
            end;
        StreamOrOutage ->
            StreamOrOutage
    end.

%% A node such as x@localhost that is listed at another address may share this node's loopback. Only
%% the peer can tell, unless the entry is a mapping.
by_loopback_name(Node, {Address, Port, Version}, Family) ->
    case is_loopback(Address) orelse loopback_host(Node) of
        {ok, Host} ->
            Found = reach({Host, Port, Version}, Family),
            case epmesh_names:info(Node) of
                #{source := mapping} -> {error, not_loopback};
                _ -> Found
            end;
        _ ->
            {error, not_loopback}
    end.

is_loopback({ok, Address, _Port, _Version}) -> is_loopback(Address);
is_loopback({127, _, _, _}) -> true;
is_loopback(Other) -> Other =:= {0, 0, 0, 0, 0, 0, 0, 1}.

by_entry(Listed, #lookup{node = Node, family = Family} = Lookup) ->
    Relay = epmesh_situation:relay(),
    case Relay =:= required andalso is_carried(Node) of
        true -> relay;
        false when Relay =:= none -> {dial, direct(Listed, Family)};
        false -> by_peers_route(Listed, Lookup)
    end.

direct(Listed, Family) -> reach(epmesh_network:endpoint(Listed, Family), Family).

%% A route to one of the node's own addresses means a direct connection. This node chooses the
%% network for that, because it may resolve names differently from its peer.
by_peers_route({_, {Address, Port, Version}, Record} = Listed, #lookup{family = Family} = Lookup) ->
    Direct = direct(Listed, Family),
    Way = ask_route(Direct, Lookup),
    Others = maps:get(other_addresses, epmesh_entry_codec:node_info(Record), []),
    Own = [{dial, reach({It, Port, Version}, Family)} || It <- [Address | Others], is_tuple(It)],
    case lists:member(Way, Own) of
        true -> {dial, Direct};
        false -> Way
    end.

%% Whether a container's connection to Node goes through the peer. It does if the lookup fails.
is_carried(Node) ->
    case epmesh_directory:lookup(Node) of
        {ok, Entry} -> epmesh_caller:carries(Entry);
        {error, _} -> true
    end.

ask_route({ok, _, _, _} = Direct, #lookup{node = Node, family = Family}) ->
    by_route(epmesh_route:ask(Node, Family), Direct, Family);
ask_route(Error, _Lookup) ->
    {dial, Error}.

%% `last` is a final attempt at a stream, after the wait for the remote peer has timed out.
by_route({plain, {Address, Port}}, {ok, _, _, Version}, Family) ->
    {dial, reach({Address, Port, Version}, Family)};
by_route({Kind, Listener}, Direct, Family) when Kind =:= stream; Kind =:= last ->
    {dial, Relay} = by_route({plain, Listener}, Direct, Family),
    {stream, Relay};
by_route({outage, _Whose, Route} = Outage, Direct, Family) ->
    case epmesh_situation:relay() =/= none andalso epmesh_situation:peer() =:= local of
        true -> {outage, Outage, Direct};
        false -> by_route(Route, Direct, Family)
    end;
by_route(direct, Direct, _Family) ->
    {dial, Direct};
by_route(none, _Direct, _Family) ->
    {dial, {error, no_way}}.

-spec after_outage(way() | outage(), #lookup{}) -> way().
after_outage({outage, {outage, _, Route}, Direct}, #lookup{purpose = diagnosis, family = Family}) ->
    by_route(Route, Direct, Family);
after_outage({outage, Outage, Direct}, #lookup{node = Node, family = Family}) ->
    by_route(epmesh_route:await(Node, Family, Outage, fun(Route, _) -> Route end), Direct, Family);
after_outage(Way, _Lookup) ->
    Way.

%% A silent name server takes longer than distribution waits. So while the answer is late, the
%% mappings of the host are tried.
resolve_unlisted(Node, Host, Family) ->
    {_, Query} = spawn_monitor(fun() -> exit(resolve(Host, Family)) end),
    case await(Query, ms(resolve)) of
        pending ->
            case unlisted(Node, pending, Family) of
                pending ->
                    unlisted(Node, await(Query, infinity), Family);
                Found ->
                    true = demonitor(Query, [flush]),
                    Found
            end;
        Resolved ->
            unlisted(Node, Resolved, Family)
    end.

await(Query, Timeout) ->
    receive
        {'DOWN', Query, process, _, Answer} -> Answer
    after Timeout -> pending
    end.

%% A host without a peer can have nodes without a mapping, such as a remote shell. If the system
%% does not know that host, the mappings of its other nodes say where its epmd is. A peer's hosts
%% file does not count: its addresses in 127.128.0.0/9 lead only to the mapped nodes.
unlisted(_Node, {ok, Address} = Resolved, _Family) when
    element(1, Address) =/= 127; element(2, Address) < 128
->
    Resolved;
unlisted(Node, Unresolved, Family) ->
    case epmesh_direct:beside_mappings(Node) of
        {ok, Address, Port} -> reach({Address, Port, 6}, Family);
        error -> Unresolved
    end.

%% Step 3: the address to dial.

-spec open(way(), location(), #lookup{}) -> found().
%% A route from the peer leads to the relay if its port is not the registered one. Otherwise the
%% connection is direct, and epmesh_direct may know a better endpoint.
open({dial, {ok, Address, Port, Version}}, {listed, {_, {_, Port, _}, Record}}, Lookup) ->
    ok = epmesh_relay_permission:check(Record, Address),
    Current = epmesh_direct:port(Record, Address, Port),
    {ok, epmesh_direct:address(Record, Address, Current, Lookup#lookup.family), Current, Version};
open({dial, Found}, _Location, _Lookup) ->
    Found;
%% A node without a name cannot identify itself to the peer, which needs that to apply cuts. So it
%% uses the relay's listener, where the relay reads its host from the handshake.
open({stream, Relay}, Location, #lookup{purpose = Purpose} = Lookup) ->
    MayHaveStream = Purpose =:= connection andalso node() =/= nonode@nohost,
    case MayHaveStream andalso epmesh_streams_api:have_room() of
        true -> open(proxy, Location, Lookup);
        false -> Relay
    end;
open(relay, Location, #lookup{node = Node, family = Family} = Lookup) ->
    case not epmesh_streams_api:is_on() andalso relay_listener(Node, Family) of
        {ok, _, _, _} = Listener -> Listener;
        _StreamOrNoListener -> open(proxy, Location, Lookup)
    end;
open(proxy, _Location, #lookup{node = Node, family = Family}) ->
    case epmesh_caller:listen(Node, Family) of
        {ok, Address, Port} -> {ok, Address, Port, version(Node)};
        Error -> Error
    end.

relay_listener(Node, Family) ->
    case epmesh_relay_listener:find(Node) of
        {ok, Address, Port} -> reach({Address, Port, version(Node)}, Family);
        error -> error
    end.

version(Node) ->
    case epmesh_names:endpoint(Node) of
        {_, _, Version} -> Version;
        undefined -> 6
    end.

%% Addresses, and the other callbacks of an epmd module.

%% The host of a name such as x@localhost.
-spec loopback_host(Node :: binary()) -> {ok, inet:ip_address() | string()} | error.
loopback_host(Node) ->
    case lists:last(binary:split(Node, <<"@">>)) of
        <<"localhost">> -> {ok, {127, 0, 0, 1}};
        <<"::1">> -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
        Host ->
            case epmesh_text:is_loopback(Host) of
                true -> {ok, binary_to_list(Host)};
                false -> error
            end
    end.

any(inet) -> {0, 0, 0, 0};
any(inet6) -> {0, 0, 0, 0, 0, 0, 0, 0}.

%% Converts an endpoint to the address family that distribution uses, resolving a host name if
%% needed.
-spec reach(epmesh_names:endpoint(), inet | inet6) -> found().
reach({Address, Port, Version}, Family) when is_tuple(Address) ->
    case as_family(Address, Family) of
        {ok, Reached} -> {ok, Reached, Port, Version};
        error -> {error, eafnosupport}
    end;
reach({HostName, Port, Version}, Family) ->
    case resolve(HostName, Family) of
        {ok, Address} -> {ok, Address, Port, Version};
        Error -> Error
    end.

as_family(Address, inet) when tuple_size(Address) =:= 4 -> {ok, Address};
as_family({0, 0, 0, 0, 0, 16#ffff, AB, CD}, inet) ->
    {ok, {AB bsr 8, AB band 255, CD bsr 8, CD band 255}};
as_family({0, 0, 0, 0, 0, 0, 0, 1}, inet) -> {ok, {127, 0, 0, 1}};
as_family(_, inet) -> error;
as_family(Address, inet6) when tuple_size(Address) =:= 8 -> {ok, Address};
%% An IPv6 node that is bound to loopback listens at ::1. Other IPv6 nodes also accept connections
%% to an IPv4-mapped address.
as_family({127, _, _, _}, inet6) -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
as_family({A, B, C, D}, inet6) ->
    {ok, {0, 0, 0, 0, 0, 16#ffff, A bsl 8 + B, C bsl 8 + D}}.

-spec resolve(host(), inet | inet6) -> {ok, inet:ip_address()} | {error, term()}.
resolve(Host, Family) ->
    case self() =:= whereis(net_kernel) of
        true -> {ok, any(Family)};
        false -> epmesh_resolver:address(Host, Family, resolve_ms())
    end.

resolve_ms() ->
    max(ms(resolve_required), net_kernel:connecttime()).

%% The kernel passes an address if address_please/3 returned one without a port. The mesh did not
%% know the node then, so it is not asked again.
-spec port_please(name(), host(), timeout()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host, Timeout) when is_tuple(Host) ->
    plain_port(Name, Host, Timeout);
port_please(Name, Host, Timeout) ->
    case epmesh_text:full_name(Name, Host) of
        {ok, Node} ->
            case on_this_host(Node, epmesh_situation:direct_peer()) of
                tunnel -> plain_port(Name, Host, Timeout);
                {neighbour, {_, Port, Version}} -> {port, Port, Version};
                not_running -> noport;
                elsewhere -> port_in_mesh(Node, Name, Host, Timeout)
            end;
        error ->
            {error, {bad_name, Name}}
    end.

port_in_mesh(Node, Name, Host, Timeout) ->
    case epmesh_directory:cached(Node) of
        {_, {Address, Port, Version}, Record} ->
            {port, epmesh_direct:port(Record, Address, Port), Version};
        undefined ->
            case epmesh_directory:ask(Node, min(Timeout, ms(ask))) of
                {ok, {_, {_, Port, Version}, _}} -> {port, Port, Version};
                _ -> plain_port(Name, Host, Timeout)
            end
    end.

plain_port(Name, Host, Timeout) ->
    case {epmesh_text:to_binary(Name), epmesh_self:listen_port()} of
        {{ok, _}, {ok, Port}} when Port > 0 ->
            {port, Port, 6};
        {{ok, Short}, _} ->
            Ask = fun() -> erl_epmd:port_please(binary_to_list(Short), plain(Host), ms(epmd)) end,
            within(min(Timeout, ms(epmd)), Ask);
        {error, _} ->
            {error, {bad_name, Name}}
    end.

plain(Host) when is_binary(Host) -> binary_to_list(Host);
plain(Host) -> Host.

%% The names of a host in the mesh, or of any other host with an epmd.
-spec names(host()) -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names(Host) ->
    IsRemote = epmesh_situation:peer() =:= remote,
    case IsRemote andalso epmesh_this_host:is_own_host(host_text(Host)) of
        true -> epmesh_container:names();
        false -> names_in_mesh(Host)
    end.

names_in_mesh(Host) ->
    case epmesh_hosts:names(host_text(Host), ms(request)) of
        {ok, Names} -> {ok, Names};
        {mapped, Names} -> {ok, lists:ukeysort(1, Names ++ unmapped_names(Host))};
        unknown -> plain_names(Host, ms(request))
    end.

%% Asks the host's epmd for further names. Errors are ignored, because a host with mappings need not
%% have an epmd or a name that resolves.
unmapped_names(Host) ->
    case plain_names(Host, ms(unmapped)) of
        {ok, Names} -> Names;
        _NoEpmd -> []
    end.

plain_names(Host, Timeout) ->
    within(Timeout, fun() -> erl_epmd:names(plain(Host)) end).

host_text(Host) when is_tuple(Host) -> list_to_binary(inet:ntoa(Host));
host_text(Host) ->
    case epmesh_text:to_binary(Host) of
        {ok, Text} -> Text;
        error -> <<>>
    end.

%% Tells distribution which address and port to dial for a node, as erl_epmd otherwise does.
%%
%%    1. Where is it? (find)             2. How to get there? (listed, route, follow)
%%       in this container                  directly, at its own port
%%       in the cached names of the mesh    at a port of the relay of this host's daemon, the peer
%%       known to the peer                  at a local port of epmesh_caller, which passes it to the
%%       otherwise: as erl_epmd finds it    peer: for EPMESH_VIA, containers and streams
%%
%% A *stream* is a connection that survives a restart of the peer. An *outage* is such a restart
%% under way, which best/2 waits for. net_kernel calls this module too, and must never wait: it gets
%% a cached or a dummy address, and the process that really connects asks again.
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

%% Where a node is: address, port and version if the mesh knows it, otherwise only the address of
%% its host's name.
-spec address_please(name(), host(), inet | inet6) -> found().
address_please(Name, Host, Family) ->
    untagged(best(find(Name, Host, Family), Family)).

best({listed, Listed, Found}, Family) ->
    corrected(best(Found, Family), Listed, Family);
best({outage, Node, Outage, Direct}, Family) ->
    Take = fun(Route, _HasTime) -> best(follow(Route, Node, Family, Direct), Family) end,
    epmesh_route:await(Node, Family, Outage, Take);
best({stream, Node, Listener}, Family) ->
    %% A node without a name cannot identify itself to the peer, which needs that to apply cuts. So
    %% it uses the relay's port, where the relay reads its host from the handshake.
    case node() =/= nonode@nohost andalso epmesh_streams_api:have_room() of
        true -> via(Node, Family);
        false -> {relayed, Listener}
    end;
best(Found, _Family) ->
    Found.

%% Like address_please/3, but returns the relay's own listener in place of the single-use port of a
%% stream, and does not wait during an outage. Used by epmesh:diagnose/1.
-spec plain_address(name(), host(), inet | inet6) -> found().
plain_address(Name, Host, Family) ->
    untagged(without_stream(find(Name, Host, Family), Family)).

without_stream({listed, Listed, Found}, Family) ->
    corrected(without_stream(Found, Family), Listed, Family);
without_stream({stream, _Node, Listener}, _Family) ->
    {relayed, Listener};
without_stream({outage, Node, {outage, _Whose, Route}, Direct}, Family) ->
    follow(Route, Node, Family, Direct);
without_stream(Found, _Family) ->
    Found.

untagged({relayed, Found}) -> Found;
untagged(Found) -> Found.

%% Lets epmesh_direct correct the address and port of a direct connection. A proxy's port may equal
%% the registered one by chance, so it has the tag `relayed`. A route from the peer has no tag, and
%% leads to the relay if its port is not the registered one.
corrected({ok, Address, Port, Version} = Found, {_, {_, Port, _}, Record}, Family) ->
    case self() =:= whereis(net_kernel) of
        true ->
            Found;
        false ->
            ok = epmesh_relay_permission:check(Record, Address),
            Current = epmesh_direct:port(Record, Address, Port),
            {ok, epmesh_direct:address(Record, Address, Current, Family), Current, Version}
    end;
corrected(Found, _Listed, _Family) ->
    Found.

find(Name, Host, Family) ->
    case {epmesh_text:full_name(Name, Host), epmesh_situation:peer() =:= forwarded} of
        {{ok, Node}, true} ->
            via(Node, Family);
        {{ok, Node}, false} ->
            case on_this_host(Node) of
                tunnel -> resolve(Host, Family);
                {ok, Endpoint} -> reach(Endpoint, Family);
                down -> {error, not_running};
                elsewhere -> in_mesh(Node, Host, Family)
            end;
        {error, _} ->
            resolve(Host, Family)
    end.

in_mesh(Node, Host, Family) ->
    case epmesh_directory:cached(Node) of
        undefined -> unknown(Node, Host, Family);
        {_, Endpoint, _} = Listed -> {listed, Listed, known(Node, Endpoint, Family)}
    end.

%% A remote shell with a fixed port and a loopback target, such as app@127.0.0.1, wants whatever
%% listens at that port, often a tunnel. It must not reach a local node of the same name instead.
on_this_host(Node) ->
    case epmesh_self:dials_fixed_port() andalso loopback_host(Node) of
        {ok, _} -> tunnel;
        _ -> in_container(Node)
    end.

%% Looks for the node in this container. net_kernel skips this, because it must not block.
in_container(Node) ->
    Asks = epmesh_situation:peer() =:= remote andalso self() =/= whereis(net_kernel),
    case Asks andalso epmesh_container:find(Node) of
        false ->
            elsewhere;
        undefined ->
            case epmesh_container:is_reserved(Node) of
                true -> down;
                false -> elsewhere
            end;
        Endpoint ->
            case is_relayed(Node, Endpoint) of
                true -> elsewhere;
                false -> {ok, Endpoint}
            end
    end.

%% Cuts and delays also apply between two nodes of one container. So they connect through the relay,
%% provided that the mesh's entry for the name is this container's node.
is_relayed(Node, {_, Port, _}) ->
    MayBe = epmesh_situation:relay() =:= required andalso not epmesh_situation:is_tool(),
    case MayBe andalso {epmesh_session:info(), epmesh_names:info(Node)} of
        {#{peer := Peer}, #{peer := Peer, port := Port, address := At, conflicting := false}} ->
            lists:member(At, epmesh_this_host:addresses());
        _ ->
            false
    end.

%% Routes to a node that the mesh lists. For a name such as x@localhost, the peer is asked whether
%% that node shares this node's loopback, unless it is already listed at a loopback address.
known(Node, {{127, _, _, _}, _, _} = Endpoint, Family) ->
    listed(Node, Endpoint, Family);
known(Node, {{0, 0, 0, 0, 0, 0, 0, 1}, _, _} = Endpoint, Family) ->
    listed(Node, Endpoint, Family);
known(Node, {_, Port, Version} = Endpoint, Family) ->
    case loopback_host(Node) of
        {ok, Host} ->
            ByName = reach({Host, Port, Version}, Family),
            case is_mapped(Node) orelse route(Node, Family, ByName) of
                {ok, {127, _, _, _}, _, _} = Own -> Own;
                {ok, {0, 0, 0, 0, 0, 0, 0, 1}, _, _} = Own -> Own;
                {stream, _, _} = Relayed -> Relayed;
                {outage, _, _, _} = Later -> Later;
                _ -> listed(Node, Endpoint, Family)
            end;
        error ->
            listed(Node, Endpoint, Family)
    end.

is_mapped(Node) ->
    case epmesh_names:info(Node) of
        #{source := mapping} -> true;
        _ -> false
    end.

%% The host of a name such as x@localhost.
-spec loopback_host(Node :: binary()) -> {ok, inet:ip_address() | string()} | error.
loopback_host(Node) ->
    case host_part(Node) of
        <<"localhost">> -> {ok, {127, 0, 0, 1}};
        <<"::1">> -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
        Host ->
            case epmesh_text:is_loopback(Host) of
                true -> {ok, binary_to_list(Host)};
                false -> error
            end
    end.

host_part(<<$@, Host/bits>>) -> Host;
host_part(<<_, Rest/bits>>) -> host_part(Rest).

listed(Node, Endpoint, Family) ->
    case epmesh_shared_state:asks_for_routes() of
        true ->
            case epmesh_situation:relay() =:= required andalso is_carried(Node) of
                true -> via(Node, Family);
                false -> route(Node, Family, reach(Endpoint, Family))
            end;
        false ->
            reach(Endpoint, Family)
    end.

%% Whether a container's connection to Node goes through the peer. Defaults to true if the lookup
%% fails, and in net_kernel, which must not block.
is_carried(Node) ->
    case self() =/= whereis(net_kernel) andalso epmesh_directory:lookup(Node) of
        {ok, Entry} -> epmesh_caller:carries(Entry);
        _ -> true
    end.

%% Opens a local port that leads to Node through the peer. net_kernel gets a dummy address, because
%% it does not connect itself; see unknown/3.
via(Node, Family) ->
    case self() =/= whereis(net_kernel) andalso epmesh_caller:listen(Node, Family) of
        false -> {ok, any(Family)};
        {ok, Address, Port} -> {relayed, {ok, Address, Port, version(epmesh_names:endpoint(Node))}};
        {error, _} = Error -> Error
    end.

version({_Address, _Port, Version}) -> Version;
version(undefined) -> 6.

route(Node, Family, {ok, _, _, _} = Direct) ->
    case self() =/= whereis(net_kernel) of
        true -> follow(epmesh_route:ask(Node, Family), Node, Family, Direct);
        false -> Direct
    end;
route(_Node, _Family, Unknown) ->
    Unknown.

%% Turns an epmesh_route:answer() into an address. `last` is a final attempt at a stream, after the
%% wait for the remote peer has timed out.
follow({plain, {Address, Port}}, _Node, Family, {ok, _, _, Version}) ->
    reach({Address, Port, Version}, Family);
follow({Kind, Listener}, Node, Family, Direct) when Kind =:= stream; Kind =:= last ->
    {stream, Node, follow({plain, Listener}, Node, Family, Direct)};
follow({outage, _Whose, Route} = Outage, Node, Family, Direct) ->
    case epmesh_shared_state:asks_for_routes() andalso epmesh_situation:peer() =/= remote of
        true -> {outage, Node, Outage, Direct};
        false -> follow(Route, Node, Family, Direct)
    end;
follow(direct, _Node, _Family, Direct) ->
    Direct;
follow(none, _Node, _Family, _Direct) ->
    {error, no_way}.

%% Looks up a node that is not cached. In OTP 24 and 25, net_kernel first checks that the node may
%% have an address. It must not block, so it gets a dummy. The process that connects then asks
%% again, and may wait for the peer. Later releases ask only from that process.
unknown(Node, Host, Family) ->
    case self() =:= whereis(net_kernel) of
        true ->
            {ok, any(Family)};
        false ->
            case epmesh_directory:ask(Node, ms(ask)) of
                {ok, {_, Endpoint, _} = Listed} -> {listed, Listed, known(Node, Endpoint, Family)};
                _ -> resolve_unlisted(Node, Host, Family)
            end
    end.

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
            case on_this_host(Node) of
                tunnel -> plain_port(Name, Host, Timeout);
                {ok, {_, Port, Version}} -> {port, Port, Version};
                down -> noport;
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

%% The lookups of epmdless_client and epmdless_static.
%%
%% The original epmdless library connects to the address that a node's host name resolves to, at the
%% port from add_node or otherwise at a fallback port. For mapped nodes, this module does the same
%% wherever that works: a mapping may be outdated, and only a test connection tells. All other nodes
%% are left to the client's lookup, and those that the mesh lacks are expected at the fallback port.
-module(epmdless_lookup).

-export([address_please/4, plain_address/4, port_please/4]).

-export_type([found/0, port_found/0]).

-import(epmesh_times, [ms/1]).

-type fallback() :: epmdless_port:fallback().
-type name() :: epmesh_text:text().
-type host() :: epmdless_mappings:host().
-type found() :: epmesh_lookup:found().
-type port_found() ::
    {port, inet:port_number(), non_neg_integer()} | noport | closed | {error, term()}.

-spec address_please(name(), host(), inet | inet6, fallback()) -> found().
address_please(Name, Host, Family, Fallback) ->
    find(Name, Host, Family, Fallback, fun epmesh_lookup:address_please/3).

%% Like address_please/4, but does not set up a resumable connection. Used by epmesh:diagnose/1.
-spec plain_address(name(), host(), inet | inet6, fallback()) -> found().
plain_address(Name, Host, Family, Fallback) ->
    find(Name, Host, Family, Fallback, fun epmesh_lookup:plain_address/3).

%% The net_kernel process only checks that the node may have an address, and must not block. So its
%% lookups skip the test connections. The process that connects asks again.
find(Name, Host, Family, Fallback, InMesh) ->
    case self() =:= whereis(net_kernel) of
        true ->
            checked(InMesh(Name, Host, Family), change(Name, Host), Family);
        false ->
            reject_self(with_port(Name, endpoint(Name, Host, Family, Fallback, InMesh), Fallback))
    end.

checked({error, _}, {_, #{to := #{address := At, port := Port}}}, Family) when is_tuple(At) ->
    epmesh_lookup:reach({At, Port, 6}, Family);
checked(Found, _Change, _Family) ->
    Found.

endpoint(Name, Host, Family, Fallback, InMesh) ->
    case own(Name, Host, Family) of
        unmapped -> unmapped(Name, Host, Family, Fallback, InMesh);
        mesh -> InMesh(Name, Host, Family);
        removed -> epmesh_lookup:resolve(Host, Family);
        Found -> Found
    end.

unmapped(Name, Host, Family, Fallback, InMesh) ->
    case fixed_port(Name, Host) of
        {ok, Port} -> named(Host, Port, Family);
        error -> by_name(Name, Host, Family, Fallback, InMesh(Name, Host, Family))
    end.

%% A remote shell that sets EPMDLESS_REMSH_PORT for a loopback name, such as app@127.0.0.1, wants
%% whatever listens at that port. That is often forwarded by ssh, so the mesh is not asked.
fixed_port(Name, Host) ->
    IsShell = epmesh_self:listener() =:= undefined andalso not epmesh_self:is_forwarded(),
    case epmesh_text:full_name(Name, Host) of
        {ok, Node} when IsShell ->
            case epmesh_lookup:loopback_host(Node) of
                {ok, _} -> epmdless_port:remsh();
                error -> error
            end;
        _ ->
            error
    end.

by_name(Name, Host, Family, Fallback, {ok, _, _, _} = InMesh) when Fallback =/= none ->
    {ok, Node} = epmesh_text:full_name(Name, Host),
    case not epmesh_self:is_forwarded() andalso epmesh_directory:lookup(Node) of
        {ok, #{source := mapping, type := normal} = Entry} ->
            case is_relay(InMesh, Entry) of
                true -> InMesh;
                false -> against_name(Entry, Host, Family, Fallback, InMesh)
            end;
        _ ->
            InMesh
    end;
%% The mesh has only an IPv6 address, but the name may have an IPv4 address.
by_name(Name, Host, Family, _Fallback, {error, eafnosupport} = Error) ->
    {ok, Node} = epmesh_text:full_name(Name, Host),
    case epmesh_directory:lookup(Node) of
        {ok, #{explicit_host := true}} -> Error;
        {ok, #{port := Port}} -> named(Host, Port, Family);
        {error, _} -> Error
    end;
by_name(_Name, _Host, _Family, _Fallback, InMesh) ->
    InMesh.

%% Whether the lookup returned a listener of the local relay, which must not be bypassed. Those
%% listeners are on loopback. Their ports can equal the registered port only by chance, and only for
%% a node of another host.
is_relay({ok, Address, Port, _}, #{port := Listed, address := At}) ->
    epmesh_this_host:is_loopback(Address) andalso
        (Port =/= Listed orelse is_tuple(At) andalso not epmesh_this_host:is_own_address(At)).

%% A mapping with an explicit host, or with a port other than the fallback port, has priority. The
%% resolved host name and the fallback port are used only if the mapped port does not answer.
against_name(#{port := Port} = Entry, Host, Family, {_, Common}, InMesh) when
    Common =/= Port; is_map_key(explicit_host, Entry)
->
    case probe(InMesh) of
        open -> InMesh;
        _ -> fall_back(Host, InMesh, if_open(named(Host, Common, Family), InMesh))
    end;
against_name(_Entry, Host, Family, _Fallback, {ok, _, Port, Version} = InMesh) ->
    case at_port(resolve_or_use(Host, Family, InMesh), Port, Version) of
        {error, _} ->
            InMesh;
        InMesh ->
            InMesh;
        Named ->
            case should_fall_back(Named, InMesh) of
                true -> fall_back(Host, Named, InMesh);
                false -> Named
            end
    end.

%% Whether the node is on another host that is in several networks, and has this address in one.
is_among_networks(Address, #{address := Listed, other_addresses := Others}) ->
    lists:member(Address, [Listed | Others]) andalso not epmesh_this_host:is_own_address(Listed);
is_among_networks(_Address, _Entry) ->
    false.

%% Returns the second endpoint. Warns if its address differs from that of the first, preferred
%% endpoint, because it may be in another network.
fall_back(Host, {ok, First, _, _}, {ok, Second, _, _} = Endpoint) when First =/= Second ->
    warn(Host, ["nothing answers at ", inet:ntoa(First)], Second),
    Endpoint;
fall_back(_Host, _First, Endpoint) ->
    Endpoint.

%% Resolves Host. If the name server is slow and the Known endpoint accepts connections, returns
%% {error, timeout} so that the caller uses Known. Otherwise waits for the name server.
resolve_or_use(Host, Family, Known) ->
    {_, Query} = spawn_monitor(fun() -> exit(epmesh_lookup:resolve(Host, Family)) end),
    case epmesh_resolver:await(Query, ms(resolve), pending) of
        pending -> use_or_await(Query, Host, Family, Known);
        Answer -> Answer
    end.

use_or_await(Query, Host, Family, Known) ->
    case probe(Known) of
        open ->
            true = demonitor(Query, [flush]),
            _ = spawn(fun() -> check_late_answer(Host, Family, Known) end),
            {error, timeout};
        _ ->
            epmesh_resolver:await(Query)
    end.

%% Waits for the slow name server, and warns if the name resolves to an address other than the one
%% that was used, because that may be in another network.
check_late_answer(Host, Family, {ok, Dialled, _, _}) ->
    case epmesh_resolver:address(Host, Family, ms(resolve_required)) of
        {ok, Named} when Named =/= Dialled ->
            warn(Host, ["the name server was too slow to answer with ", inet:ntoa(Named)], Dialled);
        _SameOrNone ->
            ok
    end.

%% Warns once per host and address. A local address needs no warning, as no network is involved.
warn(Host, Why, Address) ->
    IsRemote = not epmesh_this_host:is_own_address(Address),
    case IsRemote andalso epmesh_shared_state:is_first_warning({fall_back, Host, Address}) of
        true ->
            logger:warning(
                "epmesh: using ~s for a node on ~0tp, because ~s. That may be another network. "
                "If a node must be reached in one network only, let it listen only there.",
                [inet:ntoa(Address), Host, Why]
            );
        false ->
            ok
    end.

if_open(Endpoint, Otherwise) ->
    case probe(Endpoint) of
        open -> Endpoint;
        _ -> Otherwise
    end.

named(Host, Port, Family) ->
    at_port(epmesh_lookup:resolve(Host, Family), Port, 6).

at_port({ok, Address}, Port, Version) -> reject_self({ok, Address, Port, Version});
at_port({error, _} = Error, _Port, _Version) -> Error.

%% Rejects this node's own endpoint: a node that connects to itself hangs for net_setuptime.
reject_self({ok, Address, Port, _} = Found) ->
    case epmesh_self:listener() of
        #{port := Port} ->
            case listens_at(Address) of
                true -> {error, noport};
                false -> Found
            end;
        _ ->
            Found
    end;
reject_self(Found) ->
    Found.

listens_at(Address) ->
    case application:get_env(kernel, inet_dist_use_interface, any) of
        Any when Any =:= any; Any =:= {0, 0, 0, 0}; Any =:= {0, 0, 0, 0, 0, 0, 0, 0} ->
            epmesh_this_host:is_own_address(Address);
        loopback ->
            lists:member(Address, [{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 1}]);
        Bound ->
            Bound =:= Address
    end.

with_port(Name, {ok, Address}, Fallback) ->
    case unlisted(Name, Address, ms(probe), Fallback) of
        {port, Port, Version} -> {ok, Address, Port, Version};
        noport -> {ok, Address}
    end;
with_port(_Name, Found, _Fallback) ->
    Found.

-spec port_please(name(), host(), timeout(), fallback()) -> port_found().
port_please(Name, Address, Timeout, Fallback) when is_tuple(Address) ->
    Found =
        case unlisted(Name, Address, Timeout, Fallback) of
            noport -> epmesh_lookup:port_please(Name, Address, Timeout);
            Unlisted -> Unlisted
        end,
    case Found of
        {port, Port, Version} -> as_port(reject_self({ok, Address, Port, Version}));
        _ -> Found
    end;
port_please(Name, Host, Timeout, Fallback) ->
    case {own(Name, Host, inet), Fallback} of
        {{ok, _, Port, Version}, _} -> {port, Port, Version};
        {removed, _} -> or_assumed(noport, Fallback);
        {_, none} -> epmesh_lookup:port_please(Name, Host, Timeout);
        {_, {fixed, Port}} -> {port, Port, 6};
        {_, {guess, _}} -> guess(Name, Host, Timeout, Fallback)
    end.

as_port({ok, _Address, Port, Version}) -> {port, Port, Version};
as_port({error, noport}) -> noport.

%% The port of a node that the mesh does not know, from this node's mappings or the fallback. noport
%% means that the epmd of the node's host has yet to be asked.
unlisted(Name, Address, Timeout, Fallback) ->
    Own = [
        Port
     || {ok, Short} <- [epmesh_text:to_binary(Name)],
        {_, Port} <- epmdless_changes:at(Short, Address)
    ],
    case {Own, Fallback} of
        {[Port | _], _} -> {port, Port, 6};
        {[], {guess, _}} -> guess(Name, Address, Timeout, Fallback);
        {[], _} -> or_assumed(noport, Fallback)
    end.

guess(Name, Host, Timeout, Fallback) ->
    or_assumed(epmesh_lookup:port_please(Name, Host, min(Timeout, ms(probe))), Fallback).

or_assumed({port, _, _} = Found, _Fallback) -> Found;
or_assumed(_Unknown, {_, Port}) -> {port, Port, 6};
or_assumed(Unknown, none) -> Unknown.

%% Applies this node's own add_node or remove_node to a lookup. Returns the mapped endpoint,
%% `removed`, `mesh` if the mesh's entry should be used, or `unmapped` if no local change applies.
own(Name, Host, Family) ->
    case change(Name, Host) of
        {Node, #{} = Change} -> decide(Change, epmesh_names:info(Node), Host, Family);
        _NoChange -> unmapped
    end.

%% Finds this node's change for a name. Changes are ignored with EPMESH_VIA, because all connections
%% then go through the remote peer.
change(Name, Host) ->
    case {epmesh_self:is_forwarded(), epmesh_text:full_name(Name, Host)} of
        {false, {ok, Node}} -> {Node, epmdless_changes:get(Node)};
        _ -> undefined
    end.

decide(#{to := removed}, #{source := mapping}, _Host, _Family) ->
    removed;
decide(#{to := removed}, _Entry, _Host, _Family) ->
    unmapped;
decide(#{to := #{address := undefined}}, _Entry, _Host, _Family) ->
    mesh;
decide(#{to := #{port := Port} = To} = Change, Entry, Host, Family) ->
    Address = address(To, Host, Family),
    Own = epmesh_lookup:reach({Address, Port, 6}, Family),
    ChoosesNetwork =
        is_among_networks(Address, Entry) andalso not epmesh_shared_state:asks_for_routes(),
    case Entry of
        #{port := Port} when ChoosesNetwork ->
            Own;
        #{port := Port, address := Address} ->
            mesh;
        #{port := Port, address := Other} ->
            case means_the_same(Change, Entry) of
                true -> either(Host, Own, epmesh_lookup:reach({Other, Port, 6}, Family));
                false -> Own
            end;
        #{source := Source} when Source =:= live; Source =:= adopted ->
            %% The mapped port differs from the registered port, so it is either forwarded or
            %% outdated. Use it only if it accepts connections.
            if_open(Own, mesh);
        _ ->
            Own
    end.

%% Whether the mesh's entry describes the same target as the local mapping: it is the node's
%% registration, or the local mapping as the peer resolved it. Just after a write, the cache may
%% still hold the mapping that was replaced, which does not count.
means_the_same(_Change, #{source := Source}) when Source =:= live; Source =:= adopted -> true;
means_the_same(#{shared := false}, _Entry) -> false;
means_the_same(#{before := Before}, Entry) -> Entry =/= Before.

%% Chooses between the locally resolved address, which epmdless would use, and the mesh's address.
%% If the peer has a relay, the mesh's address is preferred, so that cuts and delays apply. The
%% relay may also reach an address that this node cannot.
either(Host, Own, InMesh) ->
    HasRelay = epmesh_shared_state:asks_for_routes(),
    TakesMesh =
        case HasRelay of
            true -> probe(InMesh) =:= open orelse probe(Own) =/= open;
            false -> should_fall_back(Own, InMesh)
        end,
    case TakesMesh of
        true when HasRelay ->
            mesh;
        true ->
            _ = fall_back(Host, Own, InMesh),
            mesh;
        false ->
            Own
    end.

should_fall_back(Preferred, Other) ->
    case probe(Preferred) of
        open -> false;
        closed -> true;
        %% The preferred endpoint may only be slow, so switch only if the other endpoint answers.
        silent -> probe(Other) =:= open
    end.

probe({ok, Address, Port, _Version}) -> epmesh_direct:probe(Address, Port);
probe({error, _}) -> closed.

%% Without an explicit host, resolve the node's host name again for each connection, as epmdless
%% does. If that fails, use the address from the time of add_node.
address(#{host := undefined, address := Before, port := Port}, Host, Family) ->
    case resolve_or_use(Host, Family, epmesh_lookup:reach({Before, Port, 6}, Family)) of
        {ok, Address} -> Address;
        {error, _} -> Before
    end;
address(#{address := Address}, _Host, _Family) ->
    Address.

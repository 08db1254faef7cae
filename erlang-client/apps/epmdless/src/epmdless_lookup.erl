%% The lookups of epmdless_client and epmdless_static.
%%
%% The original dials the address that the host part resolves to, at the port of its own mapping or
%% else at a fallback port. So does this module wherever that works. The mesh adds the nodes, ports
%% and addresses that the original lacks. If the two disagree, then either the host has moved, or it
%% has two networks, and only an attempt to connect tells which.
-module(epmdless_lookup).

-export([address_please/4, plain_address/4, port_please/4]).

-export_type([found/0, port_found/0]).

-import(epmesh_times, [ms/1]).

-type fallback() :: epmdless_port:fallback().
-type name() :: epmesh_text:text().
-type host() :: epmdless_mappings:host().
-type found() ::
    {ok, inet:ip_address(), inet:port_number(), 5..6} | {ok, inet:ip_address()} | {error, term()}.
-type port_found() ::
    {port, inet:port_number(), non_neg_integer()} | noport | closed | {error, term()}.

-spec address_please(name(), host(), inet | inet6, fallback()) -> found().
address_please(Name, Host, Family, Fallback) ->
    find(Name, Host, Family, Fallback, fun epmesh_lookup:address_please/3).

%% For the diagnosis, see epmesh_lookup:plain_address/3.
-spec plain_address(name(), host(), inet | inet6, fallback()) -> found().
plain_address(Name, Host, Family, Fallback) ->
    find(Name, Host, Family, Fallback, fun epmesh_lookup:plain_address/3).

%% net_kernel only checks that there may be an address, and must not wait.
find(Name, Host, Family, Fallback, InMesh) ->
    case self() =:= whereis(net_kernel) of
        true -> checked(InMesh(Name, Host, Family), change(Name, Host), Family);
        false -> not_own(with_port(Name, place(Name, Host, Family, Fallback, InMesh), Fallback))
    end.

checked({error, _}, {_, #{to := #{address := At, port := Port}}}, Family) when is_tuple(At) ->
    epmesh_lookup:reach({At, Port, 6}, Family);
checked(Found, _Change, _Family) ->
    Found.

place(Name, Host, Family, Fallback, InMesh) ->
    case own(Name, Host, Family) of
        unmapped -> unmapped(Name, Host, Family, Fallback, InMesh);
        mesh -> InMesh(Name, Host, Family);
        removed -> epmesh_lookup:resolve(Host, Family);
        Found -> Found
    end.

unmapped(Name, Host, Family, Fallback, InMesh) ->
    case tunnel_port(Name, Host) of
        {ok, Port} -> named(Host, Port, Family);
        error -> by_name(Name, Host, Family, Fallback, InMesh(Name, Host, Family))
    end.

%% A shell with EPMDLESS_REMSH_PORT for a name such as app@127.0.0.1 means whatever is at that port.
tunnel_port(Name, Host) ->
    IsShell = epmesh_self:listener() =:= undefined andalso not epmesh_self:is_forwarded(),
    case IsShell andalso epmesh_text:full_name(Name, Host) of
        {ok, Node} ->
            case epmesh_lookup:loopback_host(Node) of
                {ok, _} -> epmdless_port:remsh();
                error -> error
            end;
        _ ->
            error
    end.

by_name(Name, Host, Family, Fallback, {ok, _, _, _} = InMesh) ->
    {ok, Node} = epmesh_text:full_name(Name, Host),
    case not epmesh_self:is_forwarded() andalso epmesh_directory:lookup(Node) of
        {ok, Entry} ->
            case is_relay(InMesh, Entry) of
                true -> InMesh;
                false -> against_name(Entry, Host, Family, Fallback, InMesh)
            end;
        _ ->
            InMesh
    end;
by_name(_Name, _Host, _Family, _Fallback, NotInMesh) ->
    NotInMesh.

%% A relay must not be bypassed. Its listeners are on loopback, at other ports than the node's.
is_relay({ok, Address, Port, _}, #{port := Listed}) ->
    Port =/= Listed andalso epmesh_direct:is_loopback(Address).

against_name(#{source := mapping}, _Host, _Family, none, InMesh) ->
    InMesh;
%% A C node may not tolerate a connection that says nothing.
against_name(#{type := hidden}, _Host, _Family, _Fallback, InMesh) ->
    InMesh;
%% A mapping with its own address or port comes first. What the original would dial counts only if
%% that mapping is outdated.
against_name(#{source := mapping, port := Port} = Entry, Host, Family, {_, Common}, InMesh) when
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
            case gives_way(Named, InMesh) of
                true -> fall_back(Host, Named, InMesh);
                false -> Named
            end
    end.

%% Returns the second choice, and warns if that may be in another network than the first.
fall_back(Host, {ok, First, _, _}, {ok, Second, _, _} = Place) when First =/= Second ->
    warn(Host, ["nothing answers at ", inet:ntoa(First)], Second),
    Place;
fall_back(_Host, _First, Place) ->
    Place.

%% Resolves a name. A slow name server is only waited for if the known place does not answer either.
resolve_or_use(Host, Family, Known) ->
    {_, Query} = spawn_monitor(fun() -> exit(epmesh_lookup:resolve(Host, Family)) end),
    Answer = await(Query, ms(resolve)),
    case Answer =:= pending andalso probe(Known) of
        false ->
            Answer;
        open ->
            true = demonitor(Query, [flush]),
            _ = spawn(fun() -> check_late_answer(Host, Family, Known) end),
            {error, timeout};
        _ ->
            await(Query, infinity)
    end.

await(Query, Timeout) ->
    receive
        {'DOWN', Query, process, _, Answer} -> Answer
    after Timeout -> pending
    end.

%% Only the answer of a slow name server shows whether the name is in another network.
check_late_answer(Host, Family, {ok, Dialled, _, _}) ->
    case epmesh_resolver:address(Host, Family, ms(resolve_required)) of
        {ok, Named} when Named =/= Dialled ->
            warn(Host, ["the name server was too slow to answer with ", inet:ntoa(Named)], Dialled);
        _SameOrNone ->
            ok
    end.

%% A connection within this host uses no network.
warn(Host, Why, Address) ->
    IsRemote = not epmesh_container:is_own_address(Address),
    _ =
        IsRemote andalso epmesh_kept:is_first_warning({fall_back, Host, Address}) andalso
            logger:warning(
                "epmesh: using ~s for a node on ~0tp, because ~s. That may be another network. "
                "If a node must be reached in one network only, let it listen only there.",
                [inet:ntoa(Address), Host, Why]
            ),
    ok.

if_open(Place, Otherwise) ->
    case probe(Place) of
        open -> Place;
        _ -> Otherwise
    end.

named(Host, Port, Family) ->
    at_port(epmesh_lookup:resolve(Host, Family), Port, 6).

at_port({ok, Address}, Port, Version) -> not_own({ok, Address, Port, Version});
at_port({error, _} = Error, _Port, _Version) -> Error.

%% A node that dials itself waits for net_setuptime.
not_own({ok, Address, Port, _} = Found) ->
    case epmesh_self:listener() of
        #{port := Port} ->
            case listens_at(Address) of
                true -> {error, noport};
                false -> Found
            end;
        _ ->
            Found
    end;
not_own(Found) ->
    Found.

listens_at(Address) ->
    case application:get_env(kernel, inet_dist_use_interface, any) of
        Any when Any =:= any; Any =:= {0, 0, 0, 0}; Any =:= {0, 0, 0, 0, 0, 0, 0, 0} ->
            epmesh_container:is_own_address(Address);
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
        {port, Port, Version} -> as_port(not_own({ok, Address, Port, Version}));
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

%% The port of a node that the mesh does not know; noport leaves it to the host's epmd.
unlisted(Name, Address, Timeout, Fallback) ->
    Own = [
        Port
     || {ok, Short} <- [epmesh_text:to_binary(Name)], {_, Port} <- epmdless_own:at(Short, Address)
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

%% What this node's own change says: a place, removed, or mesh if the mesh has the same.
own(Name, Host, Family) ->
    case change(Name, Host) of
        {Node, Change} -> decide(Change, epmesh_names:info(Node), Host, Family);
        undefined -> unmapped
    end.

%% With EPMESH_VIA only the peer can reach other nodes.
change(Name, Host) ->
    case not epmesh_self:is_forwarded() andalso epmesh_text:full_name(Name, Host) of
        {ok, Node} -> change(Node);
        _ -> undefined
    end.

change(Node) ->
    case epmdless_own:get(Node) of
        undefined -> undefined;
        Change -> {Node, Change}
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
    case Entry of
        #{port := Port, address := Address} ->
            mesh;
        #{port := Port, address := Other} ->
            case means_the_same(Change, Entry) of
                true -> either(Host, Own, epmesh_lookup:reach({Other, Port, 6}, Family));
                false -> Own
            end;
        #{source := Source} when Source =:= live; Source =:= adopted ->
            %% Another port than the registered one is a forwarded port, or is outdated.
            if_open(Own, mesh);
        _ ->
            Own
    end.

%% Whether the entry is the node's registration, or this mapping as the peer sees it. Just after the
%% write, the table may still have the mapping that was replaced.
means_the_same(_Change, #{source := Source}) when Source =:= live; Source =:= adopted -> true;
means_the_same(#{shared := false}, _Entry) -> false;
means_the_same(#{before := Before}, Entry) -> Entry =/= Before.

%% epmdless would dial the own address. With a relay the mesh's comes first, so that rules apply,
%% and the relay may reach an address that this node does not.
either(Host, Own, InMesh) ->
    HasRelay = epmesh_kept:asks_for_routes(),
    TakesMesh =
        case HasRelay of
            true -> probe(InMesh) =:= open orelse probe(Own) =/= open;
            false -> gives_way(Own, InMesh)
        end,
    case TakesMesh of
        true ->
            _ = HasRelay orelse fall_back(Host, Own, InMesh),
            mesh;
        false ->
            Own
    end.

gives_way(Preferred, Other) ->
    case probe(Preferred) of
        open -> false;
        closed -> true;
        %% It may only be slow.
        silent -> probe(Other) =:= open
    end.

probe({ok, Address, Port, _Version}) -> epmesh_direct:probe(Address, Port);
probe({error, _}) -> closed.

%% epmdless resolves the host in a node's name at each connection.
address(#{host := undefined, address := Before, port := Port}, Host, Family) ->
    case resolve_or_use(Host, Family, epmesh_lookup:reach({Before, Port, 6}, Family)) of
        {ok, Address} -> Address;
        {error, _} -> Before
    end;
address(#{address := Address}, _Host, _Family) ->
    Address.

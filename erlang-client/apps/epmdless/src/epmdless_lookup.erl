%% The lookups of epmdless_client and epmdless_static.
%%
%% The original dials the address that the host part resolves to, at the port of its own mapping or
%% else at a fallback port. So does this module wherever that works. The mesh adds the nodes, ports
%% and addresses that the original lacks. If the two disagree, then either the host has moved, or it
%% has two networks, and only an attempt to connect tells which.
-module(epmdless_lookup).

-export([address_please/4, plain_address/4, port_please/4, dialled/3]).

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
        unmapped -> by_name(Name, Host, Family, Fallback, InMesh(Name, Host, Family));
        mesh -> InMesh(Name, Host, Family);
        removed -> epmesh_lookup:resolve(Host, Family);
        Found -> Found
    end.

%% A port other than the entry's is that of a relay, which must not be bypassed.
by_name(Name, Host, Family, Fallback, {ok, _, Port, _} = InMesh) ->
    {ok, Node} = epmesh_text:full_name(Name, Host),
    case not epmesh_self:is_forwarded() andalso epmesh_directory:lookup(Node) of
        {ok, #{port := Port} = Entry} -> against_name(Entry, Host, Family, Fallback, InMesh);
        _ -> InMesh
    end;
by_name(_Name, _Host, _Family, _Fallback, NotInMesh) ->
    NotInMesh.

against_name(#{source := mapping}, _Host, _Family, none, InMesh) ->
    InMesh;
%% The original's port counts only if the mapping is outdated.
against_name(#{source := mapping, port := Port}, Host, Family, {_, Other}, InMesh) when
    Other =/= Port
->
    case probe(InMesh, Family) of
        open -> InMesh;
        _ -> if_open(named(Host, Other, 6, Family), InMesh, Family)
    end;
%% A C node may not tolerate a connection that says nothing.
against_name(#{type := hidden}, _Host, _Family, _Fallback, InMesh) ->
    InMesh;
against_name(_Entry, Host, Family, _Fallback, {ok, _, Port, Version} = InMesh) ->
    case named(Host, Port, Version, Family) of
        {error, _} ->
            InMesh;
        InMesh ->
            InMesh;
        Named ->
            case gives_way(Named, InMesh, Family) of
                true -> InMesh;
                false -> Named
            end
    end.

if_open(Place, Otherwise, Family) ->
    case probe(Place, Family) of
        open -> Place;
        _ -> Otherwise
    end.

named(Host, Port, Version, Family) when is_binary(Host) ->
    named(binary_to_list(Host), Port, Version, Family);
named(Host, Port, Version, Family) ->
    case inet:getaddr(Host, Family, ms(resolve)) of
        {ok, Address} -> not_own({ok, Address, Port, Version});
        {error, _} = Error -> Error
    end.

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

%% The address at which this node dials the port of a mapping of the mesh, apart from any relay.
-spec dialled(epmesh:mapping(), inet | inet6, fallback()) -> inet:ip_address() | string().
dialled(#{node := Node, address := Listed, port := Port}, Family, Fallback) ->
    [Name, Host] = binary:split(Node, <<"@">>),
    InMesh = epmesh_lookup:reach({Listed, Port, 6}, Family),
    Found =
        case {own(Name, Host, Family), Fallback} of
            {unmapped, {_, Port}} -> by_name(Name, Host, Family, Fallback, InMesh);
            {Own, _} -> Own
        end,
    case Found of
        {ok, Address, Port, _} when Found =/= InMesh -> Address;
        _ -> Listed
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
                true -> either(Own, epmesh_lookup:reach({Other, Port, 6}, Family), Family);
                false -> Own
            end;
        #{source := Source} when Source =:= live; Source =:= adopted ->
            %% Another port than the registered one is a forwarded port, or is outdated.
            if_open(Own, mesh, Family);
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
either(Own, InMesh, Family) ->
    TakesMesh =
        case epmesh_kept:asks_for_routes() of
            true -> probe(InMesh, Family) =:= open orelse probe(Own, Family) =/= open;
            false -> gives_way(Own, InMesh, Family)
        end,
    case TakesMesh of
        true -> mesh;
        false -> Own
    end.

gives_way(Preferred, Other, Family) ->
    case probe(Preferred, Family) of
        open -> false;
        closed -> true;
        %% It may only be slow.
        silent -> probe(Other, Family) =:= open
    end.

probe({ok, Address, Port, _Version}, Family) ->
    case gen_tcp:connect(Address, Port, [Family, {active, false}], ms(probe)) of
        {ok, Socket} ->
            ok = gen_tcp:close(Socket),
            open;
        {error, timeout} ->
            silent;
        {error, _} ->
            closed
    end;
probe({error, _}, _Family) ->
    closed.

%% epmdless resolves the host in a node's name at each connection.
address(#{host := undefined, address := Before}, Host, Family) ->
    case epmesh_lookup:resolve(Host, Family) of
        {ok, Address} -> Address;
        {error, _} -> Before
    end;
address(#{address := Address}, _Host, _Family) ->
    Address.

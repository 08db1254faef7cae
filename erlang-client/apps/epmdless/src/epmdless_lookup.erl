%% The lookups of epmdless_client and epmdless_static. A node is sought in this node's own mappings,
%% then in the mesh, and last at the port that the module assumes for unknown nodes.
%%
%% If the mesh leads where the own mapping does, the node takes the mesh's way, which may use the
%% relay. If it has another address for the same host and port, then either the host has moved, or
%% it has two networks. Only an attempt to connect tells which.
-module(epmdless_lookup).

-export([address_please/4, plain_address/4, port_please/4]).

-export_type([fallback/0, found/0, port_found/0]).

%% For an answer that may never come, since a firewall for epmdless opens no other ports. Leaves
%% most of the 7 s that distribution allows for a connection.
-define(PROBE_MS, epmesh_deadline:ms(probe, 1000)).

%% The port of unknown nodes. guess: unless an epmd on the node's host knows better.
-type fallback() :: {guess | fixed, inet:port_number()} | none.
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
        false -> with_port(Name, place(Name, Host, Family, InMesh), Fallback)
    end.

checked({error, _}, {_, #{to := #{address := At, port := Port}}}, Family) when is_tuple(At) ->
    epmesh_lookup:reach({At, Port, 6}, Family);
checked(Found, _Change, _Family) ->
    Found.

place(Name, Host, Family, InMesh) ->
    case own(Name, Host, Family) of
        mesh -> InMesh(Name, Host, Family);
        removed -> epmesh_lookup:resolve(Host, Family);
        Found -> Found
    end.

with_port(Name, {ok, Address}, Fallback) ->
    case unlisted(Name, Address, ?PROBE_MS, Fallback) of
        {port, Port, Version} -> {ok, Address, Port, Version};
        noport -> {ok, Address}
    end;
with_port(_Name, Found, _Fallback) ->
    Found.

-spec port_please(name(), host(), timeout(), fallback()) -> port_found().
port_please(Name, Address, Timeout, Fallback) when is_tuple(Address) ->
    case unlisted(Name, Address, Timeout, Fallback) of
        noport -> epmesh_lookup:port_please(Name, Address, Timeout);
        Found -> Found
    end;
port_please(Name, Host, Timeout, Fallback) ->
    case {own(Name, Host, inet), Fallback} of
        {{ok, _, Port, Version}, _} -> {port, Port, Version};
        {removed, _} -> or_assumed(noport, Fallback);
        {_, none} -> epmesh_lookup:port_please(Name, Host, Timeout);
        {_, {fixed, Port}} -> {port, Port, 6};
        {_, {guess, _}} -> guess(Name, Host, Timeout, Fallback)
    end.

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
    or_assumed(epmesh_lookup:port_please(Name, Host, min(Timeout, ?PROBE_MS)), Fallback).

or_assumed({port, _, _} = Found, _Fallback) -> Found;
or_assumed(_Unknown, {_, Port}) -> {port, Port, 6};
or_assumed(Unknown, none) -> Unknown.

%% What this node's own change says: a place, removed, or mesh if the mesh decides.
own(Name, Host, Family) ->
    case change(Name, Host) of
        {Node, Change} -> decide(Change, epmesh_names:info(Node), Host, Family);
        undefined -> mesh
    end.

%% With EPMESH_VIA only the peer can reach other nodes.
change(Name, Host) ->
    case not epmesh_own:is_forwarded() andalso epmesh_text:full_name(Name, Host) of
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
    mesh;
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
            against_registration(Own, Family);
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
    HasRelay = epmesh_names:get(ask_for_routes, false),
    IsOpen = fun() -> probe(InMesh, Family) =:= open end,
    TakesMesh =
        case HasRelay of
            true -> IsOpen() orelse probe(Own, Family) =/= open;
            false -> gives_way(probe(Own, Family), IsOpen)
        end,
    case TakesMesh of
        true -> mesh;
        false -> Own
    end.

gives_way(open, _OtherIsOpen) -> false;
gives_way(closed, _OtherIsOpen) -> true;
%% It may only be slow.
gives_way(silent, OtherIsOpen) -> OtherIsOpen().

%% A mapping to another port than the registered one leads to a forwarded port, or is outdated.
against_registration(Own, Family) ->
    case probe(Own, Family) of
        open -> Own;
        _ -> mesh
    end.

probe({ok, Address, Port, _Version}, Family) ->
    case gen_tcp:connect(Address, Port, [Family, {active, false}], ?PROBE_MS) of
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

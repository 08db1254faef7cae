%% The lookups of epmdless_client and epmdless_static. A node is sought in this node's own mappings,
%% then in the mesh, and last at the port that the module assumes for unknown nodes.
%%
%% If the mesh leads where the own mapping does, the node takes the mesh's way. That way may use the
%% relay, and follows a peer's host to a new address.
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
    case not epmesh_via:is_set() andalso epmesh_text:full_name(Name, Host) of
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
decide(#{to := To}, #{source := Source} = Entry, Host, Family) when
    Source =:= live; Source =:= adopted
->
    against_registration(To, Entry, Host, Family);
decide(#{to := #{port := Port} = To} = Change, Entry, Host, Family) ->
    Address = address(To, Host, Family),
    case agrees(Change, Address, Entry) of
        true -> mesh;
        false -> epmesh_lookup:reach({Address, Port, 6}, Family)
    end.

%% A mapping that differs from the registration either leads to a forwarded port, or is outdated.
against_registration(#{port := Port, host := undefined}, #{port := Port}, _Host, _Family) ->
    mesh;
against_registration(#{port := Port, address := At}, #{port := Port, address := At}, _, _) ->
    mesh;
against_registration(#{port := Port} = To, _Entry, Host, Family) ->
    case epmesh_lookup:reach({address(To, Host, Family), Port, 6}, Family) of
        {ok, Address, _, _} = Own ->
            case gen_tcp:connect(Address, Port, [Family, {active, false}], ?PROBE_MS) of
                {ok, Socket} ->
                    ok = gen_tcp:close(Socket),
                    Own;
                {error, _} ->
                    mesh
            end;
        {error, _} ->
            mesh
    end.

%% epmdless resolves the host in a node's name at each connection.
address(#{host := undefined, address := Before}, Host, Family) ->
    case epmesh_lookup:resolve(Host, Family) of
        {ok, Address} -> Address;
        {error, _} -> Before
    end;
address(#{address := Address}, _Host, _Family) ->
    Address.

agrees(#{to := #{port := Port}}, Address, #{port := Port, address := Address}) ->
    true;
%% The peer has another address for the host, and the name has not moved since it was added. Just
%% after the write, the table may still have the mapping that was replaced.
agrees(#{shared := true, to := #{port := Port, address := Address}} = Change, Address, Entry) ->
    case Entry of
        #{port := Port, address := At, version := V} -> {At, Port, V} =/= maps:get(before, Change);
        _ -> false
    end;
agrees(_Change, _Address, _Entry) ->
    false.

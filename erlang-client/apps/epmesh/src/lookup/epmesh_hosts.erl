%% Lists the names that a host's epmd would list, from what the mesh knows.
-module(epmesh_hosts).

-export([names/2]).

%% unknown: the host is not in the mesh, or no peer answers. mapped: the host has mappings and no
%% peer, so it may have other nodes too.
-spec names(Host :: binary(), Timeout :: pos_integer()) ->
    {ok | mapped, [{string(), inet:port_number()}]} | unknown.
names(Host, Timeout) ->
    Peer = peer_of(Host, epmesh_directory:peers(Timeout)),
    case {Peer, epmesh_situation:fact(shares_host)} of
        {#{self := true}, true} -> registered_here(Timeout);
        _ -> in_mesh(Host, Peer)
    end.

%% Lists what the peer's EPMD port does. That includes a node whose name belongs to another host,
%% which the cache lacks.
registered_here(Timeout) ->
    case epmesh_session:request({names_here, undefined}, Timeout) of
        {ok, Records} ->
            Nodes = [epmesh_entry_codec:node_info(Record) || {_, _, Record} <- Records],
            {ok, shorts([Node || #{source := Source} = Node <- Nodes, Source =/= mapping])};
        {error, _} ->
            unknown
    end.

in_mesh(Host, Peer) ->
    Its = [N || N <- nodes_known(Host, Peer), is_of(Host, Peer, N), not is_mapping_here(N)],
    case {Its, Peer} of
        {[], undefined} -> unknown;
        {Nodes, undefined} -> without_peer(Nodes);
        {Nodes, _} -> {ok, shorts(Nodes)}
    end.

%% A mapping stays when its node stops, and a starting node such as RabbitMQ's would conclude that
%% it is running already. So mappings are left out for this host, as on the peer's EPMD port.
is_mapping_here(#{source := mapping, node := Node, address := Address}) ->
    epmesh_this_host:is_own_name(host_part(Node)) orelse leads_here(Address);
is_mapping_here(_Registration) ->
    false.

%% A loopback address in a mapping is usually a port that is forwarded to another host.
leads_here(Address) ->
    is_tuple(Address) andalso not epmesh_this_host:is_loopback(Address) andalso
        epmesh_this_host:is_own_address(Address).

%% For a host without a peer that has mappings, lists only the nodes at the mapped addresses. The
%% host part of a name proves nothing, since any user can start a node with it elsewhere.
without_peer(Nodes) ->
    case [Address || #{source := mapping, address := Address} <- Nodes] of
        [] -> {ok, shorts(Nodes)};
        Mapped -> {mapped, shorts([N || #{address := At} = N <- Nodes, lists:member(At, Mapped)])}
    end.

shorts(Nodes) ->
    lists:sort(lists:map(fun short/1, Nodes)).

peer_of(Host, Peers) ->
    Own = epmesh_text:means_loopback(Host),
    IsHost = fun(#{hosts := Hosts, self := Self}) -> Own andalso Self orelse is_in(Host, Hosts) end,
    Known = lists:filter(IsHost, Peers),
    %% A host that was reinstalled has two peers, one of them dead.
    case [P || #{state := up} = P <- Known] ++ Known of
        [Peer | _] -> Peer;
        [] -> undefined
    end.

nodes_known(Host, undefined) ->
    or_none(epmesh_directory:names_of_host([Host], undefined));
nodes_known(Host, #{id := Id, hosts := Hosts}) ->
    or_none(epmesh_directory:names_of_host([Host | Hosts], Id)).

or_none({error, _}) -> [];
or_none(Nodes) -> Nodes.

is_of(Host, undefined, #{node := Node}) ->
    host_part(Node) =:= Host;
is_of(_Host, #{id := Id}, #{peer := Id}) ->
    true;
is_of(Host, #{hosts := Hosts}, #{peer := undefined, node := Node}) ->
    Part = host_part(Node),
    Part =:= Host orelse is_in(Part, Hosts);
is_of(_, _, _) ->
    false.

is_in(Host, Hosts) -> lists:member(Host, Hosts).

host_part(Node) ->
    [_, Host] = binary:split(Node, <<"@">>),
    Host.

short(#{node := Node, port := Port}) ->
    [Name, _] = binary:split(Node, <<"@">>),
    {unicode:characters_to_list(Name), Port}.

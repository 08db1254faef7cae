%% Finds the node that a name means if the mesh cannot tell: the name has several entries, or its
%% host part is not a name of the host on which the node runs. The caller's own resolver then
%% decides, as in plain Erlang. Runs in the process that connects, and may wait.
-module(epmesh_doubt).

-export([settle/2]).

-import(epmesh_times, [ms/1]).

%% - listed: the entry that lookups return.
%% - other: another entry with that name, which is at this address.
%% - unlisted: a node that only the epmd at this address knows, or that it has yet to be asked for.
-spec settle(epmesh_codec:node_record(), inet | inet6) ->
    listed
    | {other, epmesh_codec:node_record(), inet:ip_address()}
    | {unlisted, epmesh_lookup:found()}.
settle({Node, _, Record}, Family) ->
    case epmesh_entry_codec:is_in_doubt(Record) of
        true ->
            #{host_addresses := OfHost} = Entry = epmesh_entry_codec:node_info(Record),
            [_Name, Host] = binary:split(Node, <<"@">>),
            by_address(resolve(Host, Family, OfHost), Entry);
        false ->
            listed
    end.

%% Erlang resolves this host's own name to loopback if nothing else knows it. Addresses in
%% 127.128.0.0/9 are the aliases of "epmesh env --forward", which say nothing about a node's place.
resolve(Host, Family, OfHost) ->
    case epmesh_host_name:resolve(Host, Family, OfHost, long) of
        {_, [{127, Second, _, _} | _]} when Second >= 128 -> none;
        {_, [First | _]} -> First;
        _NoAddress -> hd([loopback(Family) || epmesh_this_host:is_own_name(Host)] ++ [none])
    end.

loopback(inet) -> {127, 0, 0, 1};
loopback(inet6) -> {0, 0, 0, 0, 0, 0, 0, 1}.

by_address(none, _Entry) ->
    listed;
by_address(Address, #{address := Listed} = Entry) ->
    case {is_at(Address, Entry), epmesh_this_host:is_loopback(Address)} of
        {true, IsLoopback} when IsLoopback; Address =:= Listed -> listed;
        {false, true} -> {unlisted, {ok, Address}};
        {IsAt, false} -> among([listed || IsAt] ++ others_at(Address, Entry), Address, Entry)
    end.

%% Many hosts have the same loopback and bridge addresses, so those stand only for this host. A
%% peer still lists the addresses that its host has lost, so the local peer's list does not count.
is_at(Address, #{peer := Peer, address := Listed} = Entry) ->
    IsAtOwnPeer = Peer =:= epmesh_shared_state:peer_id(),
    IsOtherOfOwnPeer =
        IsAtOwnPeer andalso lists:member(Address, maps:get(other_addresses, Entry, [])),
    case {epmesh_this_host:is_own_address(Address), epmesh_situation:fact(shares_host)} of
        {false, true} when IsOtherOfOwnPeer -> false;
        {false, _} -> lists:member(Address, maps:get(host_addresses, Entry, [Listed]));
        {true, true} -> IsAtOwnPeer orelse epmesh_this_host:is_own_address(Listed);
        {true, false} -> IsAtOwnPeer andalso epmesh_this_host:is_own_address(Listed)
    end.

others_at(Address, #{node := Node, conflicting := IsOneOfSeveral}) ->
    Entries = IsOneOfSeveral andalso epmesh_session:request({entries, Node}, ms(ask)),
    [
        {other, Other, Address}
     || {ok, [_Listed | Others]} <- [Entries],
        {_, _, Record} = Other <- Others,
        runs_at(Address, epmesh_entry_codec:node_info(Record))
    ].

%% The entry of a host that is down may remain, and must not keep the calls from a standby.
runs_at(Address, #{state := State, port := Port} = Entry) ->
    is_at(Address, Entry) andalso (State =:= up orelse epmesh_direct:probe(Address, Port) =:= open).

%% Several hosts list a floating address that has moved, or that of their docker0. The address may
%% also be a wildcard's, at which a firewall drops the request.
among([Only], _Address, _Entry) ->
    Only;
among(NoneOrSeveral, Address, #{address := Listed, port := Port} = Entry) ->
    Ask = fun() -> epmesh_resolver:within(ms(probe), fun() -> ask_epmd(Address, Entry) end) end,
    case epmesh_resolver:unless_slow(Address, ms(silent_epmd), Ask) of
        {port, Found} when {Address, Found} =/= {Listed, Port} ->
            {unlisted, {ok, Address, Found, 6}};
        _SameOrNone ->
            hd(NoneOrSeveral ++ [listed])
    end.

%% Only a peer finds a full name. If it confirms the only entry, a node with the same short name on
%% its host is another one.
ask_epmd(Address, #{node := Node, port := Port, conflicting := IsOneOfSeveral}) ->
    Epmd = {Address, epmesh_connector:epmd_port()},
    case not IsOneOfSeveral andalso epmesh_epmd_query:port(Epmd, Node) of
        {port, Port} -> unknown;
        _ -> epmesh_epmd_query:port(Epmd, hd(binary:split(Node, <<"@">>)))
    end.

%% Chooses the network in which a node is dialled. If the host part of its name resolves to one of
%% the addresses of its host, that address is dialled, as in plain Erlang. There is no fallback to
%% another address, because the name may have been chosen to keep the traffic in a VPN. The peer has
%% the same rule in NodeEntry.addressFor.
%%
%% Runs in the process that connects, and may wait.
-module(epmesh_network).

-export([endpoint/2, address/3, choose/4]).

-import(epmesh_resolver, [await/1, await/3]).
-import(epmesh_times, [ms/1]).

-type family() :: inet | inet6.

%% The endpoint of a direct connection to a node of the mesh.
-spec endpoint(epmesh_codec:node_record(), family()) -> epmesh_names:endpoint().
endpoint({_Node, {Listed, Port, Version} = Endpoint, Record}, Family) ->
    IsIpv6 = is_tuple(Listed) andalso tuple_size(Listed) =:= 8,
    case (IsIpv6 andalso Family =:= inet) orelse epmesh_entry_codec:has_other_addresses(Record) of
        true -> {address(epmesh_entry_codec:node_info(Record), Listed, Family), Port, Version};
        false -> Endpoint
    end.

%% The address of a direct connection to the node of an entry. A host that advertises only IPv6
%% lists its IPv4 nodes at that address too.
-spec address(epmesh_codec:node_info(), Listed :: inet:ip_address() | string(), family()) ->
    inet:ip_address() | string().
address(Entry, Listed, inet) when tuple_size(Listed) =:= 8 ->
    case epmesh_direct:locality(Entry, Listed, inet6) of
        remote -> by_name(Entry, Listed, inet);
        _OnThisHost -> {127, 0, 0, 1}
    end;
address(Entry, Listed, Family) ->
    by_name(Entry, Listed, Family).

by_name(#{node := Node, peer := Peer, other_addresses := Others}, Listed, Family) ->
    case Peer =:= epmesh_shared_state:peer_id() andalso epmesh_situation:peer() =:= local of
        true ->
            Listed;
        false ->
            [_Name, Host] = binary:split(Node, <<"@">>),
            choose(resolve(Host, Family), Listed, Others, Family)
    end;
by_name(_HasOneAddress, Listed, _Family) ->
    Listed.

%% Chooses among the addresses of a host, given the addresses to which its name has Resolved. Those
%% of the caller's family come first, and among them the Listed one.
-spec choose(Resolved :: [Address], Listed, Others :: [Address], family()) -> Address | Listed when
    Address :: inet:ip_address(), Listed :: inet:ip_address() | string().
choose(Resolved, Listed, Others, Family) ->
    Named =
        [Address || Address <- Resolved, Address =:= Listed] ++
            [Address || Address <- Resolved, lists:member(Address, Others)],
    {OfFamily, OfOtherFamily} = lists:partition(fun(It) -> family(It) =:= Family end, Named),
    %% IPv6 distribution can also dial an IPv4 address, but not the reverse.
    case OfFamily ++ [Address || Address <- OfOtherFamily, Family =:= inet6] of
        [First | _] -> First;
        [] -> Listed
    end.

family(Address) when tuple_size(Address) =:= 4 -> inet;
family(_Address) -> inet6.

%% The peer resolves the mesh's host names in the background, so asking it avoids the wait for a
%% name server. Its answer counts only if this node would get the same one.
resolve(Host, Family) ->
    case inet_db:res_option(lookup) of
        [file | Methods] ->
            case inet_hosts:gethostbyname(binary_to_list(Host), Family) of
                {ok, {hostent, _Name, _Aliases, _Family, _Length, Addresses}} -> Addresses;
                {error, _} -> resolve(Host, Family, Methods)
            end;
        Methods ->
            resolve(Host, Family, Methods)
    end.

resolve(Host, Family, Methods) ->
    case by_peer_if(Methods =:= [native] andalso epmesh_situation:peer() =:= local, Host) of
        {[_ | _] = Addresses, _} -> remember(Host, Family, Addresses);
        {[], _} -> epmesh_shared_state:host_addresses(Host, Family);
        _NoAnswer -> by_resolver(Host, Family)
    end.

by_peer_if(true, Host) -> by_peer(Host, epmesh_shared_state:outage());
by_peer_if(false, _Host) -> not_asked.

by_peer(Host, _Outage = undefined) ->
    case epmesh_session:request({resolved_host, Host}, ms(current_port)) of
        {ok, {resolved_host, Addresses, Resolver}} -> {Addresses, Resolver};
        _NoPeer -> {undefined, untried}
    end;
by_peer(_Host, _Outage) ->
    {undefined, untried}.

%% If the name server is slow or fails, its last answer counts. A slow query continues in the
%% background, so that the next connection has its answer.
by_resolver(Host, Family) ->
    Ask = fun() ->
        {_, Query} = spawn_monitor(fun() -> exit(ask_resolver(Host, Family)) end),
        Answer =
            case await(Query, ms(resolve_local), {error, timeout}) of
                {error, timeout} -> late(Query, Host, Family);
                InTime -> InTime
            end,
        true = demonitor(Query, [flush]),
        Answer
    end,
    case epmesh_resolver:unless_slow(Host, infinity, Ask) of
        {ok, Addresses} -> Addresses;
        _Failed -> epmesh_shared_state:host_addresses(Host, Family)
    end.

%% Without any answer, the connection could go to the wrong network. So a late query is awaited,
%% unless there is an earlier answer, or the peer knows that the name server is down.
late(Query, Host, Family) ->
    case by_peer_if(epmesh_shared_state:host_addresses(Host, Family) =:= [], Host) of
        {undefined, answers} ->
            await(Query);
        {undefined, untried} ->
            warn_if_late(await(Query, ms(resolve), {error, timeout}), Host);
        {undefined, fails} ->
            warn_if_late({error, timeout}, Host);
        {[_ | _] = Addresses, _} ->
            _ = remember(Host, Family, Addresses),
            {error, timeout};
        _HasEarlierAnswerOrNone ->
            {error, timeout}
    end.

warn_if_late({error, timeout} = Late, Host) ->
    IsNode = not epmesh_situation:is_tool(),
    case IsNode andalso epmesh_shared_state:is_first_warning({late, Host}) of
        true ->
            logger:warning(
                "epmesh: the name server does not answer for ~ts, so this node dials the address "
                "on which that host's peer gossips. If its nodes must be reached in another "
                "network, set advertise there, or put the name into /etc/hosts.",
                [Host]
            ),
            Late;
        false ->
            Late
    end;
warn_if_late(Answer, _Host) ->
    Answer.

ask_resolver(Host, Family) ->
    case epmesh_resolver:addresses(Host, Family, ms(resolve_required)) of
        {ok, Addresses} -> {ok, remember(Host, Family, Addresses)};
        {error, _} = Error -> Error
    end.

remember(Host, Family, Addresses) ->
    ok = epmesh_shared_state:set_host_addresses(Host, Family, Addresses),
    Addresses.

%% Chooses the network in which a node is dialled. If the host part of its name resolves to one of
%% the addresses of its host, that address is dialled, as in plain Erlang. There is no fallback to
%% another address, because the name may have been chosen to keep the traffic in a VPN. The peer has
%% the same rule in NodeEntry.addressFor.
%%
%% Runs in the process that connects, and may wait.
-module(epmesh_network).

-export([address/2, choose/4]).

-type family() :: inet | inet6.
-type address() :: inet:ip_address() | string().

%% The address of a direct connection to the node of an entry. A host that advertises only IPv6
%% lists its IPv4 nodes at that address too.
-spec address(epmesh_codec:node_info(), family()) -> {ok, address()} | {error, timeout}.
address(#{address := Listed} = Entry, inet) when tuple_size(Listed) =:= 8 ->
    case epmesh_direct:locality(Entry, Listed) of
        remote -> by_name(Entry, inet);
        _OnThisHost -> {ok, {127, 0, 0, 1}}
    end;
address(Entry, Family) ->
    by_name(Entry, Family).

by_name(#{node := Node, peer := Peer, address := Listed, other_addresses := All}, Family) ->
    IsLocal = epmesh_situation:fact(shares_host),
    IsHere = IsLocal andalso Peer =:= epmesh_shared_state:peer_id(),
    Others = [It || not IsHere, It <- All, Family =:= inet6 orelse family(It) =:= inet],
    %% An address that this host has too, such as that of docker0, does not lead to the other host.
    case [It || It <- Others, epmesh_direct:source(It) =/= It] of
        [] ->
            {ok, Listed};
        Usable ->
            [_Name, Host] = binary:split(Node, <<"@">>),
            %% A container has another resolver than its peer, and cannot see its host's networks.
            {AtPeer, Patience} =
                case {epmesh_host_name:at_peer(Host), IsLocal} of
                    {{earlier, Addresses}, true} -> {[Addresses], patience(Listed, Usable)};
                    {required, false} -> {[], required};
                    _ -> {[], patience(Listed, Usable)}
                end,
            among(Host, Listed, Usable, Family, AtPeer, Patience)
    end;
by_name(#{address := Listed}, _Family) ->
    {ok, Listed}.

among(Host, Listed, Others, Family, AtPeer, Patience) ->
    Own = [It || [_ | _] = It <- [epmesh_shared_state:host_addresses(Host, Family)]],
    Kept = kept(Own ++ AtPeer, Listed, Others, Family),
    IsInDoubt = Patience =:= required orelse AtPeer =:= [] orelse Kept =/= Listed,
    case IsInDoubt andalso epmesh_host_name:resolve(Host, Family, [Listed | Others], Patience) of
        {ok, Resolved} ->
            case lists:any(fun(It) -> lists:member(It, [Listed | Others]) end, Resolved) of
                true -> {ok, choose(Resolved, Listed, Others, Family)};
                false -> {ok, Kept}
            end;
        {earlier, Earlier} ->
            {ok, kept([Earlier | AtPeer], Listed, Others, Family)};
        silent when Patience =:= required ->
            {error, timeout};
        _SilentOrNotAsked ->
            {ok, Kept}
    end.

%% If earlier answers differ, the one that has chosen another network wins, since that may be a VPN.
kept(Answers, Listed, Others, Family) ->
    Chosen = [choose(Answer, Listed, Others, Family) || Answer <- Answers],
    hd([Address || Address <- Chosen, Address =/= Listed] ++ [Listed]).

%% A connection needs the name server's answer if this host is in a second network with the other.
patience(Listed, Others) ->
    Sources = [epmesh_direct:source(It) || It <- Others, family(It) =:= family(Listed)],
    case lists:usort(Sources) -- [none, epmesh_direct:source(Listed)] of
        [] -> short;
        _ -> required
    end.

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

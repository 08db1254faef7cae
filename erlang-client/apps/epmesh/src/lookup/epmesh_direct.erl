%% Corrects the endpoint of a direct connection in the cases in which plain Erlang knows better than
%% the mesh. Runs in the process that connects, and may wait.
%%
%% A node of this host is dialled at loopback if its host name resolves there, as on Debian. Such a
%% connection survives the loss of the network, and some nodes listen nowhere else. DNS may be down,
%% so it is not asked for the host's own name, and not awaited for a name that has timed out.
%%
%% While this node's peer is down, the cached port of a node may be from before that node's restart.
%% So the EPMD port of the node's host is asked first. It is also asked for a node that the mesh
%% does not list, if only mappings say where its host is.
-module(epmesh_direct).

-export([address/4, port/3, beside_mappings/1, probe/2, locality/2, source/1]).

-import(epmesh_resolver, [unless_slow/3]).
-import(epmesh_times, [ms/1]).

%% Linux's numbers.
-define(IPPROTO_TCP, 6).
-define(TCP_QUICKACK, 12).

%% The address to dial for a node that the mesh lists at Listed.
-spec address(epmesh_codec:raw(), Listed :: inet:ip_address(), inet:port_number(), inet | inet6) ->
    inet:ip_address().
address(Record, Listed, Port, Family) ->
    case epmesh_this_host:is_loopback(Listed) of
        true -> Listed;
        false -> prefer_loopback(epmesh_entry_codec:node_info(Record), Listed, Port, Family)
    end.

prefer_loopback(Entry, Listed, Port, Family) ->
    Locality = locality(Entry, Listed),
    case Locality =/= remote andalso not is_bound_to_device() of
        true -> if_loopback(named(Entry, Locality, Port, Family), Entry, Locality, Listed, Port);
        false -> Listed
    end.

if_loopback({ok, Named}, Entry, Locality, Listed, Port) ->
    IsLoopback = epmesh_this_host:is_loopback(Named),
    case IsLoopback andalso listens(Entry, Locality, Named, Port, ms(probe)) of
        true -> Named;
        false -> Listed
    end;
if_loopback(_Unresolved, _Entry, _Locality, Listed, _Port) ->
    Listed.

%% The address of the host in the node's name. If DNS does not know this host's own name, Erlang
%% resolves it to loopback, so a node that listens on all addresses is dialled there at once. That
%% is tested at 127.0.1.1, because another program may have the node's port at 127.0.0.1.
named(#{node := Node} = Entry, Locality, Port, Family) ->
    [_Name, Host] = binary:split(Node, <<"@">>),
    Loopback = {127, 0, 1, 1},
    IsOwnName = Family =:= inet andalso is_linux() andalso is_own_name_without_address(Host),
    case IsOwnName andalso listens(Entry, Locality, Loopback, Port, ms(probe_guess)) of
        true -> {ok, Loopback};
        false -> by_resolver(Host, Family)
    end.

is_own_name_without_address(Host) ->
    epmesh_this_host:is_own_name(Host) andalso
        [Address || {_, _, _, _} = Address <- epmesh_this_host:in_hosts_file(Host)] =:= [].

by_resolver(Host, Family) ->
    Resolve = fun() -> epmesh_resolver:address(Host, Family, ms(resolve_local)) end,
    unless_slow(Host, infinity, Resolve).

%% Whether distribution connects through one network device only, and so cannot reach loopback.
is_bound_to_device() ->
    Keys = [inet_dist_connect_options, inet_default_connect_options],
    Options = [application:get_env(kernel, Key, []) || Key <- Keys],
    [Name || {bind_to_device, Name} <- lists:flatten(Options), Name =/= <<"lo">>] =/= [].

%% Whether the node's address is `local`, `remote`, or has no route (`none`). Two cases count as
%% remote so that they are never changed to loopback: a mapping with an explicit host, and any
%% lookup from a container, whose loopback is not the host's.
-spec locality(epmesh_codec:node_info(), inet:ip_address()) -> local | remote | none.
locality(#{explicit_host := true}, _Address) ->
    remote;
locality(#{source := Source, peer := Peer}, Address) ->
    MayBeHere = Source =:= mapping orelse Peer =:= epmesh_shared_state:peer_id(),
    case MayBeHere andalso epmesh_situation:fact(shares_loopback) of
        true -> by_source(source(Address), Address);
        false -> remote
    end.

by_source(Address, Address) -> local;
by_source(none, _Address) -> none;
by_source(_Other, _Address) -> remote.

%% The address from which this host would reach another. Connecting a UDP socket sends nothing, but
%% makes the kernel choose it. `none` means that there is no route, as when this host has just lost
%% the address.
-spec source(inet:ip_address()) -> inet:ip_address() | none | unknown.
source(Address) ->
    case gen_udp:open(0, [family(Address), {active, false}]) of
        {ok, Socket} ->
            Source = gen_udp:connect(Socket, Address, 9) =:= ok andalso inet:sockname(Socket),
            ok = gen_udp:close(Socket),
            case Source of
                {ok, {Own, _Port}} -> Own;
                _ -> none
            end;
        {error, _OutOfDescriptorsOrNoIpv6} ->
            unknown
    end.

family({_, _, _, _}) -> inet;
family(_Address) -> inet6.

%% Whether to assume that the node listens on loopback. A C node may not tolerate a test connection
%% that sends nothing, so it is dialled at loopback only if its listed address has no route. A
%% mapped node may be a C node too, so it is probed only on Linux, where it does not notice.
listens(#{may_ask := MayAsk, source := Source}, Locality, Address, Port, Timeout) ->
    case MayAsk andalso (Source =/= mapping orelse is_linux()) of
        true -> probe(Address, Port, Timeout) =:= open;
        false -> Locality =:= none
    end.

is_linux() -> os:type() =:= {unix, linux}.

%% Finds out whether a port accepts connections. With TCP_QUICKACK off, Linux delays the last ACK of
%% the TCP handshake for 200 ms. The close resets the connection before that, so the listening
%% program never accepts it.
-spec probe(inet:ip_address(), inet:port_number()) -> open | closed | silent.
probe(Address, Port) ->
    probe(Address, Port, ms(probe)).

probe(Address, Port, Timeout) ->
    Unnoticed = [{raw, ?IPPROTO_TCP, ?TCP_QUICKACK, <<0:32>>}, {linger, {true, 0}}],
    Options = [{inet_backend, inet}, {active, false} | [It || is_linux(), It <- Unnoticed]],
    case gen_tcp:connect(Address, Port, Options, Timeout) of
        {ok, Socket} ->
            ok = gen_tcp:close(Socket),
            open;
        {error, timeout} ->
            silent;
        {error, _} ->
            closed
    end.

%% Returns the Cached port, unless the local peer is down and the EPMD port of the node's host
%% reports a newer one.
-spec port(epmesh_codec:raw(), inet:ip_address() | string(), Cached :: inet:port_number()) ->
    inet:port_number().
port(Record, Address, Cached) ->
    case epmesh_shared_state:outage() of
        undefined -> Cached;
        Outage -> port_in_outage(epmesh_entry_codec:node_info(Record), Outage, Address, Cached)
    end.

port_in_outage(#{node := Node, peer := Peer}, Outage, Address, Cached) when is_binary(Peer) ->
    case has_epmd(Peer, Outage) of
        true -> port_or(Cached, ask_epmd(Node, Address));
        false -> Cached
    end;
port_in_outage(_Mapping, _Outage, _Address, Cached) ->
    Cached.

port_or(_Cached, {port, Port}) -> Port;
port_or(Cached, _NoAnswer) -> Cached.

%% Whether the EPMD port on Peer's host is worth asking. On this host that port belongs to the peer
%% that is down, unless Erlang's epmd has replaced it.
has_epmd(Peer, Outage) ->
    Peer =/= epmesh_shared_state:peer_id() orelse Outage =:= plain_epmd.

%% Asks for a node at the epmd of the host to which all mappings with the node's host part lead.
-spec beside_mappings(Node :: binary()) -> {ok, inet:ip_address(), inet:port_number()} | error.
beside_mappings(Node) ->
    [_Name, Host] = binary:split(Node, <<"@">>),
    Entries = epmesh_directory:names_at_once([<<"*@", Host/binary>>]),
    Mapped = [At || #{source := mapping, address := At} <- Entries],
    case lists:usort(Mapped) of
        [Address] when is_tuple(Address) ->
            ask_beside(Node, Address, epmesh_this_host:is_loopback(Address));
        _NoneOrSeveral ->
            error
    end.

ask_beside(_Node, _Address, _IsLoopback = true) ->
    error;
%% A firewall may drop the EPMD port, since the mapped nodes do not need it.
ask_beside(Node, Address, false) ->
    case unless_slow(Address, ms(silent_epmd), fun() -> ask_epmd(Node, Address) end) of
        {port, Port} -> {ok, Address, Port};
        _NoAnswer -> error
    end.

%% Asks for the full name first: a peer then answers with the node's real port, even if it has a
%% relay. Erlang's epmd knows only the short name, which is tried next.
ask_epmd(Node, Address) ->
    [Name, _Host] = binary:split(Node, <<"@">>),
    Epmd = {Address, epmesh_connector:epmd_port()},
    epmesh_resolver:within(ms(current_port), fun() ->
        case epmesh_epmd_query:port(Epmd, Node) of
            unknown -> epmesh_epmd_query:port(Epmd, Name);
            Found -> Found
        end
    end).

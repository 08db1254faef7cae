%% Tells distribution which address and port to dial for a node, as erl_epmd otherwise does.
%% epmesh_location decides where the node is. This module fetches the facts for that decision, and
%% turns the location into an address. If the peer has a relay, a callback may replace that address.
-module(epmesh_lookup).

-export([address_please/3, plain_address/3, port_please/3, names/1]).
-export([address/3, reach/2, resolve/2, loopback_host/1]).

-export_type([found/0, destination/0]).

-import(epmesh_resolver, [await/1, await/3, within/2]).
-import(epmesh_times, [ms/1]).

-type name() :: epmesh_text:text().
-type host() :: epmesh_text:text() | inet:ip_address().
-type found() ::
    {ok, inet:ip_address(), inet:port_number(), Version :: 5..6}
    | {ok, inet:ip_address()}
    | {error, term()}.

-type lookup() :: #{
    node := binary(), host := host(), family := inet | inet6, purpose := connection | diagnosis
}.
%% The callback returns `dial` for an address that may be the node's own, and otherwise `relayed`.
%% If it fails, so does the connection, which would otherwise evade the relay's cuts and its TLS.
-type callback() :: fun((destination()) -> {dial | relayed, found()}).
%% listed is undefined if only the peer can find the node. Its functions may resolve a name.
%% - direct: the entry's address.
%% - on_loopback: where the node would be if it shared this node's loopback, or an error.
%% - reach: an endpoint in the address family of distribution.
-type destination() :: #{
    node := binary(),
    family := inet | inet6,
    purpose := connection | diagnosis,
    listed := undefined | #{
        relay := offered | required,
        direct := fun(() -> found()),
        on_loopback := fun(() -> found()),
        reach := fun((epmesh_names:endpoint()) -> found())
    }
}.

%% Where a node is: address, port and version if the mesh knows it, otherwise only the address of
%% its host's name.
-spec address_please(name(), host(), inet | inet6) -> found().
address_please(Name, Host, Family) -> look_up(Name, Host, Family, connection).

%% Like address_please/3, but returns the relay's own listener in place of the single-use port of a
%% stream, and does not wait during an outage. Used by epmesh:diagnose/1.
-spec plain_address(name(), host(), inet | inet6) -> found().
plain_address(Name, Host, Family) -> look_up(Name, Host, Family, diagnosis).

look_up(Name, Host, Family, Purpose) ->
    case {epmesh_text:full_name(Name, Host), self() =:= whereis(net_kernel)} of
        {error, _} ->
            resolve(Host, Family);
        {{ok, Node}, true} ->
            for_net_kernel(Node, Family);
        {{ok, Node}, false} ->
            Lookup = #{node => Node, host => Host, family => Family, purpose => Purpose},
            Location = epmesh_location:locate(epmesh_situation:facts(), facts(Lookup)),
            address(Location, Lookup, fun epmesh_route:address/1)
    end.

%% In OTP 24 and 25, net_kernel first checks that the node may have an address. It must never wait,
%% so it gets a cached or a dummy one. The process that connects then asks again.
for_net_kernel(Node, Family) ->
    case not epmesh_situation:fact(dials_directly) orelse is_fixed_port(Node) of
        true -> {ok, any(Family)};
        false -> from_cache(epmesh_names:find(Node), epmesh_situation:relay(), Family)
    end.

from_cache(undefined, _Relay, Family) ->
    {ok, any(Family)};
from_cache({Node, Endpoint, _} = Listed, Relay, Family) ->
    case on_loopback(Node, Listed, Family) of
        {ok, {127, _, _, _}, _, _} = Found -> Found;
        {ok, {0, 0, 0, 0, 0, 0, 0, 1}, _, _} = Found -> Found;
        _ when Relay =:= required -> {ok, any(Family)};
        _ -> listed_or_any(Endpoint, Family)
    end.

%% If the listed address is of the other family, the node's host may still have a usable one.
listed_or_any(Endpoint, Family) ->
    case reach(Endpoint, Family) of
        {error, eafnosupport} -> {ok, any(Family)};
        Found -> Found
    end.

%% The facts, which epmesh_location describes.

facts(#{node := Node, family := Family}) ->
    #{
        is_fixed_port => fun() -> is_fixed_port(Node) end,
        in_container => fun() -> in_container(Node) end,
        is_relayed => fun(Port) -> is_relayed(Node, Port) end,
        listing => fun() -> listing(Node, Family) end,
        on_loopback => fun(Listed) -> on_loopback(Node, Listed, Family) end,
        route => fun() -> epmesh_session:request({route, Node, Family}, ms(ask)) end,
        reach => fun(Endpoint) -> reach(Endpoint, Family) end
    }.

in_container(Node) ->
    case epmesh_container:find(Node) of
        undefined -> reserved(epmesh_container:is_reserved(Node));
        Endpoint -> Endpoint
    end.

is_relayed(Node, Port) ->
    epmesh_situation:relay() =:= required andalso not epmesh_situation:is_tool() andalso
        is_listed_here(Node, Port).

listing(Node, Family) ->
    case entry(Node, infinity) of
        {ok, {_, _, _} = Listed} ->
            settled(epmesh_doubt:settle(Listed, Family), Listed, epmesh_situation:relay());
        _UnknownOrError ->
            unlisted
    end.

%% A relay knows only the route to the listed entry, so for another one its host's epmd is asked.
settled(listed, Listed, Relay) -> {listed, Listed, Relay};
settled({other, Other, _Address}, _Listed, none) -> {listed, Other, none};
settled({other, _Other, Address}, _Listed, _Relay) -> {outside, {ok, Address}};
settled({unlisted, Found}, _Listed, _Relay) -> {outside, Found}.

%% A remote shell with a fixed port and a loopback target, such as app@127.0.0.1, wants whatever
%% listens at that port, often through ssh. It must not reach a local node of that name instead.
is_fixed_port(Node) -> epmesh_self:dials_fixed_port() andalso loopback_host(Node) =/= error.

reserved(true) -> reserved;
reserved(false) -> undefined.

is_listed_here(Node, Port) ->
    case {epmesh_session:info(), epmesh_names:info(Node)} of
        {#{peer := Peer}, #{peer := Peer, port := Port, address := At, conflicting := false}} ->
            lists:member(At, epmesh_this_host:addresses());
        _ ->
            false
    end.

entry(Node, Timeout) ->
    case epmesh_directory:confirmed(Node) of
        undefined -> epmesh_directory:ask(Node, min(Timeout, ms(ask)));
        Listed -> {ok, Listed}
    end.

on_loopback(Node, {_, {Address, _, _}, _} = Listed, Family) ->
    case epmesh_this_host:is_loopback(Address) of
        true -> {error, not_loopback};
        false -> at_loopback_host(loopback_host(Node), Listed, Family)
    end.

%% A mapping says where its node is, whatever the node's name is.
at_loopback_host({ok, Host}, {_, {_, Port, Version}, Record}, Family) ->
    case epmesh_entry_codec:node_info(Record) of
        #{source := mapping} -> {error, not_loopback};
        _ -> reach({Host, Port, Version}, Family)
    end;
at_loopback_host(error, _Listed, _Family) ->
    {error, not_loopback}.

%% The address to dial.

-spec address(epmesh_location:location(), lookup(), callback()) -> found().
address(fixed_port, #{host := Host, family := Family}, _Callback) ->
    resolve(Host, Family);
address(not_running, _Lookup, _Callback) ->
    {error, not_running};
address({in_container, Endpoint}, #{family := Family}, _Callback) ->
    reach(Endpoint, Family);
address({outside, Found}, _Lookup, _Callback) ->
    Found;
address(unlisted, #{node := Node, host := Host, family := Family}, _Callback) ->
    resolve_unlisted(Node, Host, Family);
address({on_loopback, Listed, Found}, #{family := Family}, _Callback) ->
    correct(Found, Listed, Family);
address({listed, Listed, none}, #{family := Family}, _Callback) ->
    correct(listed_address(Listed, Family), Listed, Family);
address({listed, Listed, Relay}, #{node := Node, family := Family} = Lookup, Callback) ->
    Addresses = #{
        relay => Relay,
        direct => fun() -> listed_address(Listed, Family) end,
        on_loopback => fun() -> on_loopback(Node, Listed, Family) end,
        reach => fun(Endpoint) -> reach(Endpoint, Family) end
    },
    case Callback(destination(Lookup, Addresses)) of
        {dial, Found} -> correct(Found, Listed, Family);
        {relayed, Found} -> Found
    end;
address(behind_peer, Lookup, Callback) ->
    {relayed, Found} = Callback(destination(Lookup, undefined)),
    Found.

destination(#{node := Node, family := Family, purpose := Purpose}, Listed) ->
    #{node => Node, family => Family, purpose => Purpose, listed => Listed}.

listed_address({_, Endpoint, Record}, Family) ->
    case reach(Endpoint, Family) of
        {error, eafnosupport} -> in_network(epmesh_entry_codec:node_info(Record), Family);
        Found -> Found
    end.

%% Corrects an address only if it has the node's registered port. Any other is a forwarded one.
correct({ok, _, Port, _} = Found, {_, {_, Port, _}, Record}, Family) ->
    direct(choose_network(Found, Record, Family), Record, Family);
correct(Found, _Listed, _Family) ->
    Found.

%% This node chooses among the entry's addresses, because it may resolve names differently from its
%% peer.
choose_network({ok, Address, _, _} = Found, Record, Family) ->
    case epmesh_entry_codec:has_other_addresses(Record) of
        true ->
            Entry = epmesh_entry_codec:node_info(Record),
            All = [map_get(address, Entry) | maps:get(other_addresses, Entry, [])],
            case lists:member({ok, Address}, [as_family(It, Family) || It <- All]) of
                true -> in_network(Entry, Family);
                false -> Found
            end;
        false ->
            Found
    end.

in_network(#{port := Port, version := Version} = Entry, Family) ->
    case epmesh_network:address(Entry, Family) of
        {ok, Address} -> reach({Address, Port, Version}, Family);
        Error -> Error
    end.

direct({ok, Address, Port, Version}, Record, Family) ->
    ok = epmesh_container_warning:check(Record, Address),
    Current = epmesh_direct:port(Record, Address, Port),
    {ok, epmesh_direct:address(Record, Address, Current, Family), Current, Version};
direct(Error, _Record, _Family) ->
    Error.

%% A silent name server takes longer than distribution waits. So while the answer is late, the
%% mappings of the host are tried.
resolve_unlisted(Node, Host, Family) ->
    {_, Query} = spawn_monitor(fun() -> exit(resolve(Host, Family)) end),
    case await(Query, ms(resolve), pending) of
        pending ->
            case unlisted(Node, pending, Family) of
                pending ->
                    unlisted(Node, await(Query), Family);
                Found ->
                    true = demonitor(Query, [flush]),
                    Found
            end;
        Resolved ->
            unlisted(Node, Resolved, Family)
    end.

%% A host without a peer can have nodes without a mapping, such as a remote shell. If the system
%% does not know that host, the mappings of its other nodes say where its epmd is. A peer's hosts
%% file does not count: its addresses in 127.128.0.0/9 lead only to the mapped nodes.
unlisted(_Node, {ok, Address} = Resolved, _Family) when
    element(1, Address) =/= 127; element(2, Address) < 128
->
    Resolved;
unlisted(Node, Unresolved, Family) ->
    case epmesh_direct:beside_mappings(Node) of
        {ok, Address, Port} -> reach({Address, Port, 6}, Family);
        error -> Unresolved
    end.

%% Addresses, and the other callbacks of an epmd module.

%% The host of a name such as x@localhost.
-spec loopback_host(Node :: binary()) -> {ok, inet:ip_address() | string()} | error.
loopback_host(Node) ->
    case lists:last(binary:split(Node, <<"@">>)) of
        <<"localhost">> -> {ok, {127, 0, 0, 1}};
        <<"::1">> -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
        Host ->
            case epmesh_text:means_loopback(Host) of
                true -> {ok, binary_to_list(Host)};
                false -> error
            end
    end.

any(inet) -> {0, 0, 0, 0};
any(inet6) -> {0, 0, 0, 0, 0, 0, 0, 0}.

%% Converts an endpoint to the address family that distribution uses, resolving a host name if
%% needed.
-spec reach(epmesh_names:endpoint(), inet | inet6) -> found().
reach({Address, Port, Version}, Family) when is_tuple(Address) ->
    case as_family(Address, Family) of
        {ok, Reached} -> {ok, Reached, Port, Version};
        error -> {error, eafnosupport}
    end;
reach({HostName, Port, Version}, Family) ->
    case resolve(HostName, Family) of
        {ok, Address} -> {ok, Address, Port, Version};
        Error -> Error
    end.

as_family(Address, inet) when tuple_size(Address) =:= 4 -> {ok, Address};
as_family({0, 0, 0, 0, 0, 16#ffff, AB, CD}, inet) ->
    {ok, {AB bsr 8, AB band 255, CD bsr 8, CD band 255}};
as_family({0, 0, 0, 0, 0, 0, 0, 1}, inet) -> {ok, {127, 0, 0, 1}};
as_family(_, inet) -> error;
as_family(Address, inet6) when tuple_size(Address) =:= 8 -> {ok, Address};
%% An IPv6 node that is bound to loopback listens at ::1. Other IPv6 nodes also accept connections
%% to an IPv4-mapped address.
as_family({127, _, _, _}, inet6) -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
as_family({A, B, C, D}, inet6) ->
    {ok, {0, 0, 0, 0, 0, 16#ffff, A bsl 8 + B, C bsl 8 + D}}.

-spec resolve(host(), inet | inet6) -> {ok, inet:ip_address()} | {error, term()}.
resolve(Host, Family) ->
    case self() =:= whereis(net_kernel) of
        true -> {ok, any(Family)};
        false -> epmesh_resolver:address(Host, Family, resolve_ms())
    end.

resolve_ms() ->
    max(ms(resolve_required), net_kernel:connecttime()).

%% The kernel passes an address if address_please/3 returned one without a port. The mesh did not
%% know the node then, so it is not asked again.
-spec port_please(name(), host(), timeout()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host, Timeout) when is_tuple(Host) ->
    plain_port(Name, Host, Timeout);
port_please(Name, Host, Timeout) ->
    case epmesh_text:full_name(Name, Host) of
        {ok, Node} ->
            Facts = facts(#{node => Node, family => inet}),
            case epmesh_location:on_this_host(epmesh_situation:facts(), Facts) of
                fixed_port -> plain_port(Name, Host, Timeout);
                {in_container, {_, Port, Version}} -> {port, Port, Version};
                not_running -> noport;
                elsewhere -> port_in_mesh(Node, Name, Host, Timeout)
            end;
        error ->
            {error, {bad_name, Name}}
    end.

port_in_mesh(Node, Name, Host, Timeout) ->
    case entry(Node, Timeout) of
        {ok, {_, _, _} = Listed} ->
            case settled(epmesh_doubt:settle(Listed, inet), Listed, none) of
                {listed, {_, {Address, Port, Version}, Record}, none} ->
                    {port, epmesh_direct:port(Record, Address, Port), Version};
                {outside, Found} ->
                    plain_port(Name, element(2, Found), Timeout)
            end;
        _UnknownOrError ->
            plain_port(Name, Host, Timeout)
    end.

plain_port(Name, Host, Timeout) ->
    case {epmesh_text:to_binary(Name), epmesh_self:listen_port()} of
        {{ok, _}, {ok, Port}} when Port > 0 ->
            {port, Port, 6};
        {{ok, Short}, _} ->
            Ask = fun() -> erl_epmd:port_please(binary_to_list(Short), plain(Host), ms(epmd)) end,
            within(min(Timeout, ms(epmd)), Ask);
        {error, _} ->
            {error, {bad_name, Name}}
    end.

plain(Host) when is_binary(Host) -> binary_to_list(Host);
plain(Host) -> Host.

%% The names of a host in the mesh, or of any other host with an epmd.
-spec names(host()) -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names(Host) ->
    HasOwnEpmd = epmesh_situation:fact(has_own_epmd),
    case HasOwnEpmd andalso epmesh_this_host:is_own_host(host_text(Host)) of
        true -> epmesh_container:names();
        false -> names_in_mesh(Host)
    end.

names_in_mesh(Host) ->
    case epmesh_hosts:names(host_text(Host), ms(request)) of
        {ok, Names} -> {ok, Names};
        {mapped, Names} -> {ok, lists:ukeysort(1, Names ++ unmapped_names(Host))};
        unknown -> plain_names(Host, ms(request))
    end.

%% Asks the host's epmd for further names. Errors are ignored, because a host with mappings need not
%% have an epmd or a name that resolves.
unmapped_names(Host) ->
    case plain_names(Host, ms(unmapped)) of
        {ok, Names} -> Names;
        _NoEpmd -> []
    end.

plain_names(Host, Timeout) ->
    within(Timeout, fun() -> erl_epmd:names(plain(Host)) end).

host_text(Host) when is_tuple(Host) -> list_to_binary(inet:ntoa(Host));
host_text(Host) ->
    case epmesh_text:to_binary(Host) of
        {ok, Text} -> Text;
        error -> <<>>
    end.

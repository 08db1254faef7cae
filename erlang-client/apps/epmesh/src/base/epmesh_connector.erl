%% Finds the peer and connects to it in a separate process, so that neither a resolver nor a full
%% accept queue blocks the caller. The result is the process's exit reason.
-module(epmesh_connector).

-export([start/1, start/2, dialled/1, peers/0, default/0, is_on_this_host/1]).
-export([describe/0, describe/1]).
-export([unresolved/0, resolving_to_this_host/1, first_resolving_to_this_host/1]).
-export([check_setting/0, parse_list/2, parse/2, epmd_port/0]).

-export_type([peer/0, result/0]).

-import(epmesh_resolver, [await/1]).
-import(epmesh_times, [ms/1]).

%% The names or addresses of one peer, to try in turn.
-type peer() :: {[inet:ip_address() | inet:hostname()], inet:port_number()}.
-type result() :: {connected, gen_tcp:socket()} | {unreachable, term()}.

%% Connects to the first of peers/0 that accepts the connection. The caller gets
%% {'DOWN', Monitor, process, _, result()} and the socket.
-spec start(inet | inet6) -> {pid(), Monitor :: reference()}.
start(Family) ->
    start(Family, any).

%% Like start/1, but tries only the given peer.
-spec start(inet | inet6, any | peer()) -> {pid(), Monitor :: reference()}.
start(Family, Which) ->
    Owner = self(),
    {_, _} = spawn_opt(fun() -> exit(connect(Owner, Family, Which)) end, [
        monitor, process_info(Owner, priority)
    ]).

%% Whether a connection to the peer was made to a loopback address, which may be a published port.
-spec dialled(gen_tcp:socket()) -> loopback | network.
dialled(Socket) ->
    case inet:peername(Socket) of
        {ok, {Address, _Port}} -> kind(epmesh_this_host:is_loopback(Address));
        {error, _Closed} -> network
    end.

kind(_IsLoopback = true) -> loopback;
kind(false) -> network.

connect(Owner, Family, Which) ->
    case peers() of
        {ok, Peers} ->
            Endpoints = [
                {Host, Port}
             || {Hosts, Port} <- chosen(Which, Peers), Host <- preferred(Family, Hosts)
            ],
            try_hosts(Endpoints, Owner, no_address);
        {error, Reason} ->
            {unreachable, Reason}
    end.

chosen(any, Peers) -> Peers;
chosen(Peer, _Peers) -> [Peer].

hand_over(Socket, Owner) ->
    case gen_tcp:controlling_process(Socket, Owner) of
        ok -> {connected, Socket};
        {error, Reason} -> {unreachable, Reason}
    end.

%% IPv6 nodes register over ::1 first, as with erl_epmd.
preferred(inet, Hosts) -> Hosts;
preferred(inet6, Hosts) -> lists:reverse(Hosts).

try_hosts([], _Owner, Reason) ->
    {unreachable, Reason};
try_hosts([{Host, Port} | Others], Owner, _) ->
    Options = [binary, {active, false}, {nodelay, true}, {send_timeout, ms(connect)}],
    %% Force the inet backend, because epmesh_socket needs the socket to be an Erlang port.
    Kind = [{inet_backend, inet} | family(Host)],
    case epmesh_resolver:connect(Host, Port, Kind ++ Options, ms(connect)) of
        {ok, Socket} -> hand_over(Socket, Owner);
        {error, Reason} -> try_hosts(Others, Owner, Reason)
    end.

family(Host) when tuple_size(Host) =:= 8 -> [inet6];
family(_) -> [].

%% The peers to ask: that of EPMESH_VIA, this host's own, or those of EPMESH_PEER. The list begins
%% with the peer that the session uses, or tries next.
-spec peers() -> {ok, [peer(), ...]} | {error, {bad_peer, string()}}.
peers() ->
    case {epmesh_shared_state:peers_on_host(), configured(epmd_port())} of
        {[_ | _] = Found, _} -> {ok, in_turn(Found)};
        {[], {ok, [_, _ | _] = Several}} -> {ok, in_turn(own_or_all(Several))};
        {[], OneOrMalformed} -> OneOrMalformed
    end.

%% The peer at this host's EPMD port.
-spec default() -> peer().
default() ->
    {[{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 1}], epmd_port()}.

configured(Port) ->
    case variable() of
        {_, ""} -> {ok, [default()]};
        {"EPMESH_PEER", Text} -> parse_list(Text, Port);
        {"EPMESH_VIA", Text} -> parse_all([Text], Text, Port)
    end.

variable() ->
    case os:getenv("EPMESH_VIA", "") of
        "" -> {"EPMESH_PEER", os:getenv("EPMESH_PEER", "")};
        Via -> {"EPMESH_VIA", Via}
    end.

%% All hosts may get the same list. A host that is in it must not move to another host's peer, which
%% would not register its nodes.
own_or_all(Peers) ->
    case lists:filter(fun is_on_this_host/1, Peers) of
        [] -> Peers;
        Own -> Own
    end.

in_turn(Peers) ->
    {Tried, Next} = lists:split(epmesh_shared_state:skipped_peers() rem length(Peers), Peers),
    Next ++ Tried.

%% Whether a peer is known to be on this host, without asking DNS.
-spec is_on_this_host(peer()) -> boolean().
is_on_this_host({[Address | _], _Port}) when is_tuple(Address) ->
    epmesh_this_host:is_own_address(Address);
is_on_this_host({[Name], _Port} = Peer) ->
    epmesh_this_host:is_own_host(unicode:characters_to_binary(Name)) orelse
        lists:member(Peer, epmesh_shared_state:peers_on_host()).

%% The listed peers that may be on this host at another port than epmd's, which only DNS can tell.
-spec unresolved() -> [peer()].
unresolved() ->
    IsDirect = not epmesh_self:is_forwarded(),
    Listed = [Peer || IsDirect, {ok, Peers} <- [configured(epmd_port())], Peer <- Peers],
    case lists:any(fun is_on_this_host/1, Listed) of
        true -> [];
        false -> [It || {[Name], Port} = It <- Listed, is_list(Name), Port =/= epmd_port()]
    end.

%% Asks DNS which of these peers are on this host. Resolves all names at once, because the node's
%% start waits for this.
-spec resolving_to_this_host([peer()]) -> [peer()].
resolving_to_this_host(Peers) ->
    [Peer || {Peer, Monitor} <- start_queries(Peers), await(Monitor) =:= true].

%% Like resolving_to_this_host/1, but returns at most one peer, and does not wait for later names.
-spec first_resolving_to_this_host([peer()]) -> [peer()].
first_resolving_to_this_host(Peers) ->
    Queries = start_queries(Peers),
    FromOwn = lists:dropwhile(fun({_, Monitor}) -> await(Monitor) =/= true end, Queries),
    lists:foreach(fun({_, Monitor}) -> erlang:demonitor(Monitor, [flush]) end, FromOwn),
    [Peer || {Peer, _} <- lists:sublist(FromOwn, 1)].

start_queries(Peers) ->
    Ask = fun(Peer) -> spawn_monitor(fun() -> exit(resolves_to_this_host(Peer)) end) end,
    [{Peer, element(2, Ask(Peer))} || Peer <- Peers].

resolves_to_this_host({[Host | _], _Port}) ->
    Answer =
        case epmesh_resolver:address(Host, inet, ms(resolve)) of
            {error, nxdomain} -> epmesh_resolver:address(Host, inet6, ms(resolve_local));
            Ipv4 -> Ipv4
        end,
    case Answer of
        {ok, Address} -> epmesh_this_host:is_own_address(Address);
        {error, _} -> false
    end.

%% The peer's address as text, for log messages. Of a list, it is the peer that the session uses, or
%% the whole list if none answers.
-spec describe() -> string().
describe() ->
    case {epmesh_shared_state:peers_on_host(), variable(), configured(epmd_port())} of
        {[Own | _], _, _} -> describe(Own);
        {[], {_, ""}, _} -> describe(default());
        {[], {_, Text}, {ok, [_, _ | _]}} -> describe_list(Text, epmesh_shared_state:outage());
        {[], {_, Text}, Parsed} -> Text ++ inherited_port(configured(4369), Parsed)
    end.

describe_list(_Text, _Outage = undefined) ->
    {ok, [Peer | _]} = peers(),
    describe(Peer);
describe_list(Text, _Outage) ->
    Text.

-spec describe(peer()) -> string().
describe({[Host | _], Port}) ->
    lists:concat([host_text(Host), ":", Port]).

host_text({_, _, _, _} = Address) -> inet:ntoa(Address);
host_text(Address) when is_tuple(Address) -> "[" ++ inet:ntoa(Address) ++ "]";
host_text(Name) -> Name.

inherited_port(Same, Same) -> "";
inherited_port(_, _) -> ":" ++ integer_to_list(epmd_port()) ++ " (the port of ERL_EPMD_PORT)".

%% Logs a malformed EPMESH_PEER. The relay reports a malformed EPMESH_VIA with each connection.
-spec check_setting() -> ok.
check_setting() ->
    case {variable(), configured(epmd_port())} of
        {{"EPMESH_PEER", Text}, {error, _}} ->
            Format =
                "epmesh: EPMESH_PEER=~ts is not valid (expected: HOST[:PORT], or a list of them "
                "with commas, such as 10.0.0.1,[fd00::2]:4369). This node asks no peer.",
            epmesh_self:after_kernel_start(fun() -> logger:error(Format, [Text]) end);
        _ ->
            ok
    end.

%% Parses one peer, or several with commas between them.
-spec parse_list(string(), inet:port_number()) ->
    {ok, [peer(), ...]} | {error, {bad_peer, string()}}.
parse_list(Text, DefaultPort) ->
    Items = [string:trim(Item) || Item <- string:lexemes(Text, ",")],
    parse_all([Item || Item <- Items, Item =/= ""], Text, DefaultPort).

parse_all(Items, Text, DefaultPort) ->
    case [Peer || Item <- Items, {ok, Peer} <- [parse(Item, DefaultPort)]] of
        [_ | _] = Peers when length(Peers) =:= length(Items) -> {ok, Peers};
        _ -> {error, {bad_peer, Text}}
    end.

%% Parses HOST or [ADDRESS], with or without :PORT. An IPv6 address without brackets has no port.
-spec parse(string(), inet:port_number()) -> {ok, peer()} | {error, {bad_peer, string()}}.
parse(Text, DefaultPort) ->
    Pattern = "^(?:\\[([0-9A-Fa-f:.]+)\\]|([-.\\w]+))(?::([0-9]{1,5}))?$",
    case re:run(Text, Pattern, [unicode, {capture, all_but_first, list}]) of
        {match, [V6, Name]} -> peer(Text, V6 ++ Name, DefaultPort);
        {match, [V6]} -> peer(Text, V6, DefaultPort);
        {match, [V6, Name, Port]} -> peer(Text, V6 ++ Name, list_to_integer(Port));
        nomatch -> bare_ipv6(Text, DefaultPort)
    end.

%% Accepts an IPv6 address without brackets, which is how Kubernetes formats a hostIP.
bare_ipv6(Text, Port) ->
    case inet:parse_ipv6strict_address(Text) of
        {ok, Address} -> {ok, {[Address], Port}};
        {error, einval} -> {error, {bad_peer, Text}}
    end.

peer(_Text, Host, Port) when Port >= 1, Port =< 65535 ->
    case inet:parse_strict_address(Host) of
        {ok, Address} -> {ok, {[Address], Port}};
        {error, einval} -> {ok, {[Host], Port}}
    end;
peer(Text, _Host, _Port) ->
    {error, {bad_peer, Text}}.

%% The port where this VM expects epmd. erl turns ERL_EPMD_PORT into -epmd_port.
-spec epmd_port() -> inet:port_number().
epmd_port() ->
    case init:get_argument(epmd_port) of
        {ok, [[Text | _] | _]} ->
            try list_to_integer(Text) of
                Port when Port >= 1, Port =< 65535 -> Port;
                _ -> 4369
            catch
                error:badarg -> 4369
            end;
        _ ->
            4369
    end.

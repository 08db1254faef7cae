%% Finds the peer and connects to it in a separate process, so that neither a resolver nor a full
%% accept queue blocks the caller. The result is the process's exit reason.
-module(epmesh_connector).

-export([start/1, peer/0, describe/0, parse/2, epmd_port/0]).

-export_type([peer/0, result/0]).

-import(epmesh_times, [ms/1]).

%% Names or addresses to try in turn.
-type peer() :: {[inet:ip_address() | inet:hostname()], inet:port_number()}.
-type result() :: {connected, gen_tcp:socket()} | {unreachable, term()}.

%% Connects to the peer. The caller gets {'DOWN', Monitor, process, _, result()} and the socket.
-spec start(inet | inet6) -> {pid(), Monitor :: reference()}.
start(Family) ->
    Owner = self(),
    {_, _} = spawn_opt(fun() -> exit(connect(Owner, Family)) end, [
        monitor, process_info(Owner, priority)
    ]).

connect(Owner, Family) ->
    case peer() of
        {ok, {Hosts, Port}} ->
            case try_hosts(preferred(Family, Hosts), Port, no_address) of
                {ok, Socket} -> hand_over(Socket, Owner);
                {error, Reason} -> {unreachable, Reason}
            end;
        {error, Reason} ->
            {unreachable, Reason}
    end.

hand_over(Socket, Owner) ->
    case gen_tcp:controlling_process(Socket, Owner) of
        ok -> {connected, Socket};
        {error, Reason} -> {unreachable, Reason}
    end.

%% IPv6 nodes register over ::1 first, as with erl_epmd.
preferred(inet, Hosts) -> Hosts;
preferred(inet6, Hosts) -> lists:reverse(Hosts).

try_hosts([], _Port, Reason) ->
    {error, Reason};
try_hosts([Host | Others], Port, _) ->
    Options = [binary, {active, false}, {nodelay, true}, {send_timeout, ms(connect)}],
    %% Force the inet backend, because epmesh_socket needs the socket to be an Erlang port.
    Kind = [{inet_backend, inet} | family(Host)],
    case epmesh_resolver:connect(Host, Port, Kind ++ Options, ms(connect)) of
        {ok, Socket} -> {ok, Socket};
        {error, Reason} -> try_hosts(Others, Port, Reason)
    end.

family(Host) when tuple_size(Host) =:= 8 -> [inet6];
family(_) -> [].

%% Where the peer is: EPMESH_VIA, EPMESH_PEER, or this host at epmd's port.
-spec peer() -> {ok, peer()} | {error, {bad_peer, string()}}.
peer() ->
    case configured() of
        "" -> {ok, {[{127, 0, 0, 1}, {0, 0, 0, 0, 0, 0, 0, 1}], epmd_port()}};
        Text -> parse(Text, epmd_port())
    end.

configured() ->
    case os:getenv("EPMESH_VIA", "") of
        "" -> os:getenv("EPMESH_PEER", "");
        Via -> Via
    end.

%% The peer's address as text, for log messages.
-spec describe() -> string().
describe() ->
    case configured() of
        "" -> "127.0.0.1:" ++ integer_to_list(epmd_port());
        Text -> Text ++ inherited_port(parse(Text, 4369), peer())
    end.

inherited_port(Same, Same) -> "";
inherited_port(_, _) -> ":" ++ integer_to_list(epmd_port()) ++ " (the port of ERL_EPMD_PORT)".

%% Parses HOST or [ADDRESS], with or without :PORT. An IPv6 address without brackets has no port.
-spec parse(string(), inet:port_number()) -> {ok, peer()} | {error, {bad_peer, string()}}.
parse(Text, DefaultPort) ->
    Pattern = "^(?:\\[([0-9A-Fa-f:.]+)\\]|([^\\s:\\[\\]]+))(?::([0-9]{1,5}))?$",
    case re:run(Text, Pattern, [{capture, all_but_first, list}]) of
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

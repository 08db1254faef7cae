%% The epmd module of a node: erl -start_epmd false -epmd_module epmesh_epmd.
%%
%% Lookups read the table that the session maintains (epmesh_names), then ask the peer. If it does
%% not know the node, they use the resolver and the host's own epmd, like erl_epmd. net_kernel
%% itself never waits for a lookup: it only gets what the table has. At start it waits two seconds
%% at most.
%%
%% With EPMESH_VIA the node registers nothing, and epmesh_via carries all its connections. It also
%% carries those of a container whose peer has a relay.
-module(epmesh_epmd).

-export([start_link/0, start/0, stop/0, open/0, open/1, open/2]).
-export([register_node/2, register_node/3, listen_port_please/2]).
-export([address_please/3, port_please/2, port_please/3, names/0, names/1]).

-define(ASK_MS, 1000).
-define(NAMES_MS, 5000).
%% Leaves some of the 7 s that distribution allows for a connection.
-define(PORT_MS, 5000).

-type name() :: epmesh_text:text().
-type host() :: epmesh_text:text() | inet:ip_address().

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    epmesh_sup:start_link().

-spec start() -> {ok, pid()} | ignore | {error, term()}.
start() ->
    case start_link() of
        {ok, Pid} = Started ->
            true = unlink(Pid),
            Started;
        Other ->
            Other
    end.

-spec stop() -> ok.
stop() ->
    case whereis(epmesh_sup) of
        undefined ->
            ok;
        Pid ->
            gen_server:stop(Pid, shutdown, infinity)
    end.

%% Opens a connection to an epmd, as erl_epmd does.
-spec open() -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open() ->
    erl_epmd:open().

-spec open(inet:ip_address()) -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open(Address) ->
    erl_epmd:open(Address).

-spec open(inet:ip_address(), timeout()) -> {ok, gen_tcp:socket()} | {error, inet:posix()}.
open(Address, Timeout) ->
    erl_epmd:open(Address, Timeout).

-spec register_node(name(), inet:port_number()) -> {ok, integer()} | {error, term()}.
register_node(Name, Port) ->
    register_node(Name, Port, inet).

%% Driver: inet_tcp or inet6_tcp up to OTP 25, inet or inet6 since.
-spec register_node(name(), inet:port_number(), inet | inet6 | inet_tcp | inet6_tcp) ->
    {ok, Creation :: integer()} | {error, term()}.
register_node(Name, Port, _Driver) when not is_integer(Port); Port < 0; Port > 65535 ->
    {error, {bad_port, Name, Port}};
register_node(Name, Port, Driver) ->
    case epmesh_text:to_binary(Name) of
        {ok, Short} when Short =/= <<>> ->
            case register_own(own_name(Short), Port, family(Driver)) of
                {ok, -1} -> {ok, own_creation()};
                Result -> Result
            end;
        _ ->
            {error, {bad_name, Name}}
    end.

register_own(Node, Port, Family) ->
    case epmesh_via:is_set() of
        true -> {ok, -1};
        false -> epmesh_registration:register(Node, Port, Family, on_taken())
    end.

family(inet_tcp) -> inet;
family(inet6_tcp) -> inet6;
family(Family) -> Family.

%% A node with a fixed port starts whatever epmd says, as with erl_epmd.
on_taken() ->
    case {init:get_argument(erl_epmd_port), node_listen_port()} of
        {error, undefined} -> fail;
        _ -> start
    end.

%% The new spelling of -erl_epmd_port. The erl_epmd of older releases does not know it.
-spec node_listen_port() -> {ok, inet:port_number()} | undefined.
node_listen_port() ->
    case application:get_env(kernel, erl_epmd_node_listen_port) of
        {ok, Port} when is_integer(Port), Port >= 0, Port =< 65535 -> {ok, Port};
        {ok, Other} -> error({bad_port, erl_epmd_node_listen_port, Other});
        undefined -> undefined
    end.

%% Before OTP 23 the kernel does not accept -1, and has only three creations.
own_creation() ->
    case list_to_integer(erlang:system_info(otp_release)) of
        Old when Old < 23 -> rand:uniform(3);
        _ -> -1
    end.

%% The port to listen on, or 0 to let the kernel choose. net_kernel calls this before it registers,
%% and passes the host part of its name only here.
-spec listen_port_please(name(), host()) -> {ok, inet:port_number()}.
listen_port_please(Name, Host) ->
    _ = remember_host(Name, Host),
    case {erl_epmd:listen_port_please(Name, Host), node_listen_port()} of
        {Given, undefined} -> Given;
        {_, Fixed} -> Fixed
    end.

remember_host(Name, Host) ->
    case {epmesh_text:to_binary(Name), whereis(epmesh_sup)} of
        {{ok, Short}, Pid} when is_pid(Pid) -> epmesh_names:set({host, Short}, Host);
        _ -> ok
    end.

own_name(Short) ->
    case whereis(epmesh_sup) of
        undefined ->
            Short;
        _ ->
            case epmesh_text:full_name(Short, epmesh_names:get({host, Short}, <<>>)) of
                {ok, Full} -> Full;
                error -> Short
            end
    end.

%% Where a node is: address, port and version if the mesh knows it, otherwise only the address of
%% its host's name.
-spec address_please(name(), host(), inet | inet6) ->
    {ok, inet:ip_address(), inet:port_number(), Version :: 5..6}
    | {ok, inet:ip_address()}
    | {error, term()}.
address_please(Name, Host, Family) ->
    case {epmesh_text:full_name(Name, Host), epmesh_via:is_set()} of
        {{ok, Node}, true} ->
            via(Node, Family);
        {{ok, Node}, false} ->
            case epmesh_names:endpoint(Node) of
                undefined -> unknown(Node, Host, Family);
                Endpoint -> known(Node, Endpoint, Family)
            end;
        {error, _} ->
            resolve(Host, Family)
    end.

%% The peer knows whether a node such as x@localhost shares this node's loopback. It need not be
%% asked if the node is listed there.
known(Node, {{127, _, _, _}, _, _} = Endpoint, Family) ->
    listed(Node, Endpoint, Family);
known(Node, {{0, 0, 0, 0, 0, 0, 0, 1}, _, _} = Endpoint, Family) ->
    listed(Node, Endpoint, Family);
known(Node, {_, Port, Version} = Endpoint, Family) ->
    case loopback_host(Node) of
        {ok, Host} ->
            ByName = reach({Host, Port, Version}, Family),
            case is_mapped(Node) orelse led(Node, Family, ByName) of
                {ok, {127, _, _, _}, _, _} = Own -> Own;
                {ok, {0, 0, 0, 0, 0, 0, 0, 1}, _, _} = Own -> Own;
                _ -> listed(Node, Endpoint, Family)
            end;
        error ->
            listed(Node, Endpoint, Family)
    end.

is_mapped(Node) ->
    case epmesh_names:info(Node) of
        #{source := mapping} -> true;
        _ -> false
    end.

loopback_host(Node) ->
    case host_part(Node) of
        <<"localhost">> -> {ok, {127, 0, 0, 1}};
        <<"::1">> -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
        <<"127.", _/bits>> = Host -> {ok, binary_to_list(Host)};
        _ -> error
    end.

host_part(<<$@, Host/bits>>) -> Host;
host_part(<<_, Rest/bits>>) -> host_part(Rest).

listed(Node, Endpoint, Family) ->
    case asks_for_routes() of
        true ->
            case epmesh_via:is_offered() andalso is_carried(Node) of
                true -> via(Node, Family);
                false -> led(Node, Family, reach(Endpoint, Family))
            end;
        false ->
            reach(Endpoint, Family)
    end.

%% net_kernel must not wait for a lookup. If in doubt, a container does not dial by itself.
is_carried(Node) ->
    case self() =/= whereis(net_kernel) andalso epmesh:lookup(Node) of
        {ok, Entry} -> epmesh_via:carries(Entry);
        _ -> true
    end.

%% net_kernel does not connect, see unknown/3.
via(Node, Family) ->
    case self() =/= whereis(net_kernel) andalso epmesh_via:listen(Node, Family) of
        false -> {ok, any(Family)};
        {ok, Address, Port} -> {ok, Address, Port, version(epmesh_names:endpoint(Node))};
        {error, _} = Error -> Error
    end.

version({_Address, _Port, Version}) -> Version;
version(undefined) -> 6.

%% Asks the peer for the route. If it does not answer, the node is reached directly, since the relay
%% is gone too.
led(Node, Family, {ok, _, _, Version} = Direct) ->
    case self() =/= whereis(net_kernel) of
        true ->
            case epmesh_session:request({route, Node, Family}, ?ASK_MS) of
                {ok, {route, {Address, Port}}} -> reach({Address, Port, Version}, Family);
                {ok, {route, undefined}} -> {error, no_way};
                {error, _} -> Direct
            end;
        false ->
            Direct
    end;
led(_Node, _Family, Unknown) ->
    Unknown.

asks_for_routes() ->
    whereis(epmesh_sup) =/= undefined andalso epmesh_names:get(ask_for_routes, false).

%% net_kernel only checks that there may be an address. A separate process then asks again, and may
%% wait (OTP 24 and 25; later releases only ask from such a process).
unknown(Node, Host, Family) ->
    case self() =:= whereis(net_kernel) of
        true ->
            {ok, any(Family)};
        false ->
            case epmesh_session:request({lookup, Node}, ?ASK_MS) of
                {ok, {_, Endpoint, _}} -> known(Node, Endpoint, Family);
                _ -> resolve(Host, Family)
            end
    end.

any(inet) -> {0, 0, 0, 0};
any(inet6) -> {0, 0, 0, 0, 0, 0, 0, 0}.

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
%% An IPv6 node bound to loopback is at ::1; any other also accepts mapped IPv4 addresses.
as_family({127, _, _, _}, inet6) -> {ok, {0, 0, 0, 0, 0, 0, 0, 1}};
as_family({A, B, C, D}, inet6) ->
    {ok, {0, 0, 0, 0, 0, 16#ffff, A bsl 8 + B, C bsl 8 + D}}.

resolve(Host, Family) when is_binary(Host) -> resolve(binary_to_list(Host), Family);
resolve(Host, Family) ->
    case self() =:= whereis(net_kernel) of
        true -> {ok, any(Family)};
        false -> inet:getaddr(Host, Family)
    end.

-spec port_please(name(), host()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host) ->
    port_please(Name, Host, infinity).

%% The kernel passes an address if address_please/3 returned one without a port. The mesh did not
%% know the node then, so it is not asked again.
-spec port_please(name(), host(), timeout()) ->
    {port, inet:port_number(), Version :: non_neg_integer()} | noport | closed | {error, term()}.
port_please(Name, Host, Timeout) when is_tuple(Host) ->
    plain_port(Name, Host, Timeout);
port_please(Name, Host, Timeout) ->
    case epmesh_text:full_name(Name, Host) of
        {ok, Node} ->
            case epmesh_names:endpoint(Node) of
                {_, Port, Version} ->
                    {port, Port, Version};
                undefined ->
                    case epmesh_session:request({lookup, Node}, min(Timeout, ?ASK_MS)) of
                        {ok, {_, {_, Port, Version}, _}} -> {port, Port, Version};
                        _ -> plain_port(Name, Host, Timeout)
                    end
            end;
        error ->
            {error, {bad_name, Name}}
    end.

plain_port(Name, Host, Timeout) ->
    case {epmesh_text:to_binary(Name), node_listen_port()} of
        {{ok, _}, {ok, Port}} when Port > 0 ->
            {port, Port, 6};
        {{ok, Short}, _} ->
            Ask = fun() -> erl_epmd:port_please(binary_to_list(Short), plain(Host), ?PORT_MS) end,
            within(min(Timeout, ?PORT_MS), Ask);
        {error, _} ->
            {error, {bad_name, Name}}
    end.

plain(Host) when is_binary(Host) -> binary_to_list(Host);
plain(Host) -> Host.

%% The names of this host.
-spec names() -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names() ->
    names("localhost").

%% The names of a host in the mesh, or of any other host with an epmd.
-spec names(host()) -> {ok, [{string(), inet:port_number()}]} | {error, address | term()}.
names(Host) ->
    case epmesh_hosts:names(host_text(Host), ?NAMES_MS) of
        {ok, Names} -> {ok, Names};
        unknown -> within(?NAMES_MS, fun() -> erl_epmd:names(plain(Host)) end)
    end.

host_text(Host) when is_tuple(Host) -> list_to_binary(inet:ntoa(Host));
host_text(Host) ->
    case epmesh_text:to_binary(Host) of
        {ok, Text} -> Text;
        error -> <<>>
    end.

%% erl_epmd may wait forever. Everything that it opens is closed when its process ends.
within(Timeout, Ask) ->
    {Pid, Mon} = spawn_monitor(fun() -> exit({answer, try_ask(Ask)}) end),
    receive
        {'DOWN', Mon, process, Pid, {answer, Answer}} -> Answer;
        {'DOWN', Mon, process, Pid, Reason} -> {error, Reason}
    after Timeout ->
        true = erlang:demonitor(Mon, [flush]),
        true = exit(Pid, kill),
        {error, timeout}
    end.

try_ask(Ask) ->
    try
        Ask()
    catch
        _:Reason -> {error, Reason}
    end.

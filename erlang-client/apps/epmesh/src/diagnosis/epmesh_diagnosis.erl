%% Finds out why this node cannot connect to another. It takes the steps of distribution in their
%% order, with this node's epmd module and protocol, and stops at the first that fails.
-module(epmesh_diagnosis).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-export([run/1, start/1, own_name_kind/0]).

-export_type([result/0]).

-import(epmesh_times, [ms/1]).

%% unknown: no cause was found, but not everything could be checked.
-type result() :: ok | {pang | unknown, epmesh_causes:finding()}.

%% Runs in its own process, so that no socket or message is left to the caller.
-spec run(Node :: binary()) -> result().
run(Node) ->
    Monitor = start(Node),
    receive
        {'DOWN', Monitor, process, _, {result, Result}} -> Result;
        {'DOWN', Monitor, process, _, Reason} -> error(Reason)
    end.

%% Like run/1, but returns at once. The monitored process exits with {result, result()}.
-spec start(Node :: binary()) -> Monitor :: reference().
start(Node) ->
    {_, Monitor} = spawn_monitor(fun() -> exit({result, examine(Node)}) end),
    Monitor.

examine(Node) ->
    try
        check_distribution(),
        case is_in(Node, [node() | nodes(connected)]) of
            true -> check_cable(Node);
            false -> check_connecting(Node)
        end
    catch
        throw:{Outcome, #{cause := _} = Facts} ->
            {Outcome, epmesh_causes:with_text(with_container(Facts#{node => Node}))}
    end.

%% Adds a hint if an unreachable node seems to have a container address, which may be valid only on
%% its own host.
with_container(#{cause := Cause, node := Node} = Facts) ->
    Unreached = [via, no_epmd, unknown_name, port_closed, port_filtered, no_answer, other_node],
    case lists:member(Cause, Unreached) of
        true -> maps:merge(Facts, container(entry(Node)));
        false -> Facts
    end.

container(#{peer := Owner, address := Address}) when is_binary(Owner), is_tuple(Address) ->
    case is_foreign(Address, epmesh_directory:peer(Owner)) of
        true -> #{container => Address};
        false -> #{}
    end;
container(_Entry) ->
    #{}.

%% Whether the node is registered with a remote peer (Owner) whose host does not have Address.
is_foreign(Address, {ok, #{self := false} = Peer}) ->
    not epmesh_entry_codec:has_address(Peer, Address);
is_foreign(_Address, _OwnOrUnknown) ->
    false.

-spec pang(epmesh_causes:cause(), map()) -> no_return().
pang(Cause, Facts) ->
    throw({pang, Facts#{cause => Cause}}).

-spec unknown(epmesh_causes:cause(), map()) -> no_return().
unknown(Cause, Facts) ->
    throw({unknown, Facts#{cause => Cause}}).

check_distribution() ->
    case whereis(net_kernel) of
        undefined -> pang(not_distributed, #{});
        _ -> ok
    end.

is_in(Node, Atoms) ->
    lists:member(Node, [atom_to_binary(Atom, utf8) || Atom <- Atoms]).

check_connecting(Node) ->
    [Name, Host] = [unicode:characters_to_list(Part) || Part <- binary:split(Node, <<"@">>)],
    check_own_allow_list(Node),
    check_name_kind(Host),
    {Family, Transport} = protocol(Host),
    check_ipv6_address(Host, Family),
    Find = fun() -> find(Node, Name, Host, Family) end,
    {_, Port} = Endpoint = Find(),
    check_cuts(Node, Port),
    check_may_ask(Node),
    check_via(Node),
    case epmesh_handshake:check(Node, Endpoint, Find, Transport) of
        accepted -> check_auto_connect(Node);
        no_answer when Transport =/= tcp -> try_clear_text(Node, Find);
        Failure -> explain(Failure, Node, Endpoint)
    end.

%% A ping can still fail if the kernel's dist_auto_connect forbids automatic connections.
check_auto_connect(Node) ->
    case application:get_env(kernel, dist_auto_connect) of
        {ok, never} ->
            pang(auto_connect, #{own => never});
        {ok, once} ->
            %% Read net_kernel's table, since no function lists the nodes barred from reconnecting.
            case is_in(Node, [Lost || [Lost] <- ets:match(sys_dist, {barred_connection, '$1'})]) of
                true -> pang(auto_connect, #{own => once});
                false -> ok
            end;
        _ ->
            ok
    end.

check_own_allow_list(Node) ->
    {ok, Allowed} = net_kernel:allowed(),
    case Allowed =:= [] orelse is_in(Node, [Atom || Atom <- Allowed, is_atom(Atom)]) of
        true -> ok;
        false -> pang(not_allowed, #{})
    end.

check_name_kind(Host) ->
    case {own_name_kind(), name_kind(Host)} of
        {Kind, Theirs} when Theirs =:= Kind; Theirs =:= any -> ok;
        {Own, _} -> pang(name_kind, #{own => Own})
    end.

%% Distribution accepts an IPv6 address as the host of a long name only if this node uses IPv6, even
%% if the mesh or EPMESH_VIA has a route over IPv4.
check_ipv6_address(Host, Family) ->
    case {own_name_kind(), name_kind(Host), Family} of
        {long, any, inet} -> pang(address_family, #{own => inet});
        _ -> ok
    end.

-spec own_name_kind() -> long | short.
own_name_kind() ->
    case net_kernel:longnames() of
        true -> long;
        _ -> short
    end.

name_kind(Host) ->
    case {lists:member($., Host), lists:member($:, Host)} of
        {true, _} -> long;
        {false, true} -> any;
        {false, false} -> short
    end.

protocol(Host) ->
    Given =
        case init:get_argument(proto_dist) of
            {ok, Flags} -> lists:usort(lists:append(Flags));
            error -> ["inet_tcp"]
        end,
    case Given of
        ["inet_tcp"] -> {inet, tcp};
        ["inet6_tcp"] -> {inet6, tcp};
        ["inet_tls"] -> {inet, {tls, Host}};
        ["inet6_tls"] -> {inet6, {tls, Host}};
        _ -> unknown(other_protocol, #{protocols => Given})
    end.

%% The address and the port that distribution would connect to.
find(Node, Name, Host, Family) ->
    Epmd = net_kernel:epmd_module(),
    IsEpmdless = epmesh_self:is_epmdless() andalso erlang:function_exported(Epmd, plain_address, 3),
    Found =
        case erlang:function_exported(Epmd, address_please, 3) of
            true when Epmd =:= epmesh_epmd -> epmesh_lookup:plain_address(Name, Host, Family);
            true when IsEpmdless -> Epmd:plain_address(Name, Host, Family);
            true -> Epmd:address_please(Name, Host, Family);
            false -> erl_epmd:address_please(Name, Host, Family)
        end,
    case Found of
        {ok, Address, Port, Version} -> endpoint(Address, Port, Version);
        {ok, Address} -> ask_epmd(Epmd, Node, Name, Address);
        {error, no_way} -> pang(no_route, #{});
        {error, eafnosupport} -> pang(address_family, #{own => Family});
        {error, Reason} -> explain_unresolved(Node, Host, Family, Reason)
    end.

%% Version 5 means OTP 22 or older, except with a fixed port: erl_epmd then reports the lowest
%% version without asking any epmd.
endpoint(Address, Port, Version) ->
    case Version >= 6 orelse has_fixed_port() of
        true -> {Address, Port};
        false -> unknown(old_release, #{})
    end.

has_fixed_port() ->
    init:get_argument(erl_epmd_port) =/= error orelse
        application:get_env(kernel, erl_epmd_node_listen_port, 0) =/= 0.

-spec explain_unresolved(binary(), string(), inet | inet6, term()) -> no_return().
explain_unresolved(Node, Host, Family, Reason) ->
    case other_address(Host, Family) of
        {ok, _} -> pang(address_family, #{own => Family});
        error -> pang(unresolved_host, #{reason => Reason, in_mesh => entry(Node) =/= undefined})
    end.

%% The host's address in the other family. The mapped form of an IPv4 address does not count.
other_address(Host, Family) ->
    [Other] = [inet, inet6] -- [Family],
    case epmesh_resolver:address(Host, Other, ms(request)) of
        {ok, {0, 0, 0, 0, 0, 16#ffff, _, _}} -> error;
        {ok, Address} -> {ok, Address};
        {error, _} -> error
    end.

%% erl_epmd answers noport whether the name is unknown or the epmd is unreachable.
ask_epmd(Epmd, Node, Name, Address) ->
    case port_please(Epmd, Name, Address) of
        {port, Port, Version} ->
            check_type(Name, Address),
            endpoint(Address, Port, Version);
        _ ->
            Port = epmesh_connector:epmd_port(),
            Facts = #{address => Address, port => Port, in_mesh => entry(Node) =/= undefined},
            case connect({Address, Port}) of
                ok -> pang(unknown_name, Facts);
                {error, Reason} -> pang(no_epmd, Facts#{reason => Reason})
            end
    end.

%% Asks the remote epmd whether the node is a C node or similar. erl_epmd does not return the node
%% type, and the mesh does not know the nodes of hosts without a peer.
check_type(Name, Address) ->
    Endpoint = {Address, epmesh_connector:epmd_port()},
    IsDirect = epmesh_situation:fact(dials_directly),
    case IsDirect andalso epmesh_epmd_query:node_type(Endpoint, Name) =:= hidden of
        true -> unknown(not_beam, #{});
        false -> ok
    end.

check_may_ask(Node) ->
    case entry(Node) of
        #{type := hidden} -> unknown(not_beam, #{});
        #{may_ask := false} -> unknown(ask_nodes, #{});
        _ -> ok
    end.

%% Calls port_please in a separate process with a timeout. erl_epmd can wait forever for an answer,
%% because its own timeout covers only connecting.
port_please(Epmd, Name, Address) ->
    {Pid, Monitor} = spawn_monitor(fun() -> exit({answer, Epmd:port_please(Name, Address)}) end),
    receive
        {'DOWN', Monitor, process, Pid, {answer, Answer}} -> Answer;
        {'DOWN', Monitor, process, Pid, Reason} -> error(Reason)
    after ms(dial) ->
        exit(Pid, kill),
        timeout
    end.

connect({Address, Port}) ->
    case gen_tcp:connect(Address, Port, [], ms(dial)) of
        {ok, Socket} -> gen_tcp:close(Socket);
        {error, _} = Error -> Error
    end.

%% If the connection goes through the peer, only the peer knows why a node is unreachable.
check_via(Node) ->
    case is_carried(Node) andalso epmesh_exchange:check(Node) of
        {error, Reason} -> pang(via, #{reason => Reason});
        _ReachedOrNotCarried -> ok
    end.

is_carried(Node) ->
    not epmesh_situation:fact(dials_directly) orelse
        (epmesh_situation:needs_peer() andalso epmesh_situation:needs_peer(entry(Node))).

%% Checks whether a node that did not answer TLS speaks clear text. The handshake expects an empty
%% node name, which never matches, so it stops before the cookie is used.
-spec try_clear_text(binary(), fun(() -> epmesh_handshake:endpoint())) -> no_return().
try_clear_text(Node, Find) ->
    {Address, Port} = Endpoint = Find(),
    At = #{address => Address, port => Port},
    case epmesh_handshake:check(<<>>, Endpoint, Find, tcp) of
        {other_node, _} -> pang(tls_mismatch, At#{own => tls});
        not_allowed -> pang(tls_mismatch, At#{own => tls});
        _ -> explain_silence(Node, At)
    end.

%% Explains a port that accepts but does not answer. The local relay accepts connections before it
%% has reached the node, so in that case the node's real port is tested too.
-spec explain_silence(binary(), map()) -> no_return().
explain_silence(Node, #{address := Address, port := Port} = At) ->
    case epmesh_this_host:is_loopback(Address) andalso not is_carried(Node) of
        true -> check_own_port(entry(Node), Port);
        false -> ok
    end,
    pang(no_answer, At).

check_own_port(#{address := Far, port := Own}, Dialled) when Own =/= Dialled, is_tuple(Far) ->
    case connect({Far, Own}) of
        {error, Reason} when Reason =/= econnrefused ->
            pang(port_filtered, #{address => Far, port => Own, reason => Reason});
        _ ->
            ok
    end;
check_own_port(_Entry, _Dialled) ->
    ok.

-spec explain(epmesh_handshake:result(), binary(), epmesh_handshake:endpoint()) -> no_return().
explain(Failure, Node, {Address, Port} = Endpoint) ->
    At = #{address => Address, port => Port},
    case Failure of
        wrong_cookie ->
            pang(cookie, At);
        cookie_for_caller ->
            pang(cookie, At#{for_this_node => true});
        {other_node, Other} ->
            explain_other_node(Node, Other, At);
        speaks_tls ->
            pang(tls_mismatch, At#{own => tcp});
        {tls_failed, Reason} ->
            pang(tls_failed, At#{reason => Reason});
        not_allowed ->
            unknown(allow_list, At);
        no_answer ->
            explain_silence(Node, At);
        {no_connection, econnrefused} ->
            explain_closed(Node, Endpoint, At);
        {no_connection, Reason} ->
            pang(port_filtered, At#{reason => Reason})
    end.

-spec explain_other_node(binary(), binary(), map()) -> no_return().
explain_other_node(Node, Other, At) ->
    Own = own_name_kind(),
    [Name, _] = binary:split(Node, <<"@">>),
    case binary:split(Other, <<"@">>) of
        [Name, Host] ->
            case name_kind(binary_to_list(Host)) of
                Kind when Kind =:= Own; Kind =:= any -> pang(other_node, At#{found => Other});
                _ -> pang(name_kind, At#{own => Own, found => Other})
            end;
        _ ->
            pang(other_node, At#{found => Other})
    end.

%% Explains a refused connection. The node may listen on IPv6 while this node uses IPv4, or the
%% reverse, so the other family is tried too.
-spec explain_closed(binary(), epmesh_handshake:endpoint(), map()) -> no_return().
explain_closed(Node, {Address, Port}, At) ->
    [_, Host] = binary:split(Node, <<"@">>),
    {Family, Other} =
        case Address of
            {127, _, _, _} -> {inet, {ok, {0, 0, 0, 0, 0, 0, 0, 1}}};
            {0, 0, 0, 0, 0, 0, 0, 1} -> {inet6, {ok, {127, 0, 0, 1}}};
            {_, _, _, _} -> {inet, other_address(binary_to_list(Host), inet)};
            _ -> {inet6, other_address(binary_to_list(Host), inet6)}
        end,
    case Other =/= error andalso connect({element(2, Other), Port}) =:= ok of
        true -> pang(address_family, #{own => Family});
        false -> pang(port_closed, At)
    end.

%% Checks whether an existing connection is cut. Distribution notices a cut only after net_ticktime,
%% and lists the node as connected until then.
check_cable(Node) ->
    Pair = lists:sort([Node, atom_to_binary(node(), utf8)]),
    Cables = ask_peer(cables),
    Effects = [
        Effect
     || {cable, #{source := A, target := B, to_target := There, to_source := Back}} <- Cables,
        lists:sort([A, B]) =:= Pair,
        Effect <- [There, Back]
    ],
    case lists:any(fun is_cut/1, Effects) of
        true -> pang(cut, first_cut(Node));
        false -> ok
    end.

first_cut(Node) ->
    case cuts(Node) of
        [Rule | _] -> #{rule => Rule};
        [] -> #{}
    end.

%% Looks for a rule that cuts the two nodes. The test handshake would miss it, because it uses
%% another node name. Cuts apply only to relayed connections, so not if Port is the node's own.
check_cuts(Node, Port) ->
    case epmesh_directory:lookup(Node) of
        {ok, #{port := Registered} = Entry} ->
            case Port =/= Registered orelse epmesh_situation:needs_peer(Entry) of
                true -> check_uncut(cuts(Node));
                false -> ok
            end;
        {error, not_found} ->
            ok;
        {error, Reason} ->
            %% With EPMESH_VIA all connections need the peer, so an unreachable peer is the cause.
            check_via(Node),
            check_no_peer(Reason)
    end.

check_uncut([]) -> ok;
check_uncut([Rule | _]) -> pang(cut, #{rule => Rule}).

%% The rules that cut this node from another, in either direction.
cuts(Node) ->
    Peers = ask_peer(peers),
    [Ours, Theirs] = [{Each, hosts(Each, Peers)} || Each <- [atom_to_binary(node(), utf8), Node]],
    [
        Rule
     || {cut, #{low := Low, high := High} = Rule} <- ask_peer(cables),
        is_cut(maps:get(low_to_high, Rule)) orelse is_cut(maps:get(high_to_low, Rule)),
        (matches(Low, Ours) andalso matches(High, Theirs)) orelse
            (matches(Low, Theirs) andalso matches(High, Ours))
    ].

is_cut(Effect) -> Effect =:= stall orelse Effect =:= reset.

%% The pattern *@HOST also matches nodes that run on HOST but have another host part in their name.
matches(Pattern, {Node, Hosts}) ->
    {ok, Compiled} = epmesh_pattern:parse(Pattern),
    epmesh_pattern:matches(Node, Compiled) orelse
        lists:member(Pattern, [<<"*@", Host/binary>> || Host <- Hosts]).

hosts(Node, Peers) ->
    case entry(Node) of
        #{peer := Owner} -> [H || #{id := Id, hosts := Hosts} <- Peers, Id =:= Owner, H <- Hosts];
        undefined -> []
    end.

ask_peer(Request) ->
    case epmesh_session:request(Request, ms(request)) of
        {ok, List} ->
            List;
        {error, Reason} ->
            check_no_peer(Reason),
            []
    end.

%% Decides whether the diagnosis can continue after a request to the peer failed. It can if no peer
%% runs, because then there is no relay to cut anything. But no_peer is also the error for a peer
%% that accepts connections and hangs, so a test connection tells the two apart.
check_no_peer(plain_epmd) ->
    ok;
check_no_peer(no_peer) ->
    {Pid, Monitor} = epmesh_connector:start(inet),
    receive
        {'DOWN', Monitor, process, Pid, {unreachable, _}} -> ok;
        {'DOWN', Monitor, process, Pid, _} -> unknown(cuts_unknown, #{reason => timeout})
    end;
check_no_peer(Reason) ->
    unknown(cuts_unknown, #{reason => Reason}).

entry(Node) ->
    case epmesh_directory:lookup(Node) of
        {ok, Entry} -> Entry;
        {error, _} -> undefined
    end.

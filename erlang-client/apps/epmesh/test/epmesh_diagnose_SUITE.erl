%% epmesh:diagnose/1 among real nodes: one test for each cause. pang/4 checks that a ping fails
%% too; it is left out where the ping would wait for net_setuptime.
-module(epmesh_diagnose_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, synced_log/1, until/1]).

all() ->
    [
        allWell_leavesNoConnectionAndNoNodeup,
        connected_keepsTheConnection,
        otherCaller_usesTheSameNames,
        namesInUse_disturbsNoHandshake,
        manyAtOnce_allSucceed,
        badInput,
        unknownName,
        unresolvedHost,
        closedPort,
        filteredPort,
        anotherProgram,
        anotherNode,
        shortAgainstLongNames,
        longNamesWithoutADot,
        ipv4AgainstIpv6,
        tlsAgainstClearText,
        cookie,
        cookieForTheCaller,
        allowList,
        autoConnectNever,
        autoConnectOnce,
        connectOptions_areThoseOfDistribution,
        fixedPort_isNotReportedAsOldRelease,
        tls_logsNothing,
        silentPeer_isNotOk,
        silentPeer_beforeConnecting_isNotOk,
        notBeam_getsNoConnection,
        askNodesOff_getsNoConnection,
        via,
        cut
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

%% The tests share a peer and two nodes, since starting them takes longer than a test.
init_per_suite(Config) ->
    {Keeper, Shared} = epmesh_world:keep(fun() -> start_shared(Config) end),
    [{keeper, Keeper} | Shared].

start_shared(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(priv_dir, Config), Port),
    WithPort = [{port, Port} | Config],
    [Client, Plain] = [start(WithPort, client, #{}), start(WithPort, plain, ordinary())],
    ok = epmesh_world:await_full_name(Client, plain@localhost),
    [{client, Client}, {plain, Plain} | WithPort].

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

allWell_leavesNoConnectionAndNoNodeup(Config) ->
    B = start(Config, well, #{}),
    Nodes = [B | both(Config)],
    Monitors = [{Node, monitor_nodes(Node)} || Node <- Nodes],
    [?assertEqual(ok, diagnose(A, well@localhost)) || A <- both(Config)],
    [until(fun() -> call(Node, {erlang, nodes, [connected]}) =:= [] end) || Node <- Nodes],
    [?assertEqual([], messages(Node, Monitor)) || {Node, Monitor} <- Monitors],
    ?assertEqual(<<>>, synced_log(B)),
    {_, OfB} = hd(Monitors),
    pong = call(?config(client, Config), {net_adm, ping, [well@localhost]}),
    ?assertEqual([{nodeup, client@localhost}], messages(B, OfB)).

connected_keepsTheConnection(Config) ->
    [A, B] = both(Config),
    pong = call(A, {net_adm, ping, [plain@localhost]}),
    Owner = call(B, {net_kernel, node_info, [client@localhost, owner]}),
    ?assertEqual(ok, diagnose(A, plain@localhost)),
    ?assertEqual(ok, diagnose(A, client@localhost)),
    ?assertEqual(Owner, call(B, {net_kernel, node_info, [client@localhost, owner]})),
    true = call(A, {erlang, disconnect_node, [plain@localhost]}).

%% The node logs the name of each caller that has a wrong cookie.
otherCaller_usesTheSameNames(Config) ->
    B = start(Config, watched, #{}),
    true = call(B, {erlang, set_cookie, [watched@localhost, s3cret]}),
    lists:foreach(
        fun(A) ->
            ?assertMatch({pang, #{cause := cookie}}, diagnose(A, watched@localhost)),
            until(fun() -> call(B, {ets, info, [sys_dist, size]}) =:= 0 end)
        end,
        both(Config) ++ both(Config)
    ),
    {match, Names} = re:run(synced_log(B), "epmesh-[^']*", [global, {capture, all, list}]),
    ?assertEqual([["epmesh-diagnose-0@localhost"]], lists:usort(Names)).

%% A node refuses a name in three ways: with nok during another handshake, with alive if the name is
%% connected, and by disconnecting if it has already sent alive to someone else.
namesInUse_disturbsNoHandshake(Config) ->
    B = start(Config, busy, #{args => ["-kernel", "net_setuptime", "120"]}),
    {ok, #{port := Port}} = call(B, {epmesh, lookup, [busy@localhost]}),
    Cookie = call(B, {erlang, get_cookie, []}),
    Names = ["probe-0", "diagnose-0", "diagnose-1", "diagnose-2"],
    [Probe, Pending | Connected] = [begin_handshake(Port, Name, <<"sok">>) || Name <- Names],
    [end_handshake(Socket, Cookie) || Socket <- Connected],
    until(fun() -> length(call(B, {erlang, nodes, [hidden]})) =:= 2 end),
    _ = begin_handshake(Port, "diagnose-2", <<"salive">>),
    Via = "127.0.0.1:" ++ integer_to_list(?config(port, Config)),
    Laptop = start(Config, far, #{env => [{"EPMESH_VIA", Via}]}),
    [?assertEqual(ok, diagnose(A, busy@localhost)) || A <- [Laptop | both(Config)]],
    [end_handshake(Socket, Cookie) || Socket <- [Probe, Pending]],
    Expected = [list_to_atom(probe_name(Name)) || Name <- Names],
    until(fun() -> lists:sort(call(B, {erlang, nodes, [hidden]})) =:= lists:sort(Expected) end),
    ?assertEqual(<<>>, synced_log(B)).

%% Sends send_name under one of the names of a diagnosis, and expects Status.
begin_handshake(Port, Name, Status) ->
    {ok, Socket} = gen_tcp:connect({127, 0, 0, 1}, Port, [binary, {active, false}, {packet, 2}]),
    Text = probe_name(Name),
    ok = gen_tcp:send(Socket, [<<$N, 16#407070f94:64, 0:32, (length(Text)):16>>, Text]),
    ?assertEqual({ok, Status}, gen_tcp:recv(Socket, 0)),
    Socket.

end_handshake(Socket, Cookie) ->
    {ok, <<$N, _:64, Challenge:32, _/bits>>} = gen_tcp:recv(Socket, 0),
    Digest = erlang:md5([atom_to_list(Cookie), integer_to_list(Challenge)]),
    ok = gen_tcp:send(Socket, <<$r, 1:32, Digest/binary>>),
    ?assertMatch({ok, <<$a, _/bits>>}, gen_tcp:recv(Socket, 0)).

probe_name(Name) ->
    "-epmesh-" ++ Name ++ "@localhost".

%% With TLS, each handshake stays connected for a moment.
manyAtOnce_allSucceed(Config) ->
    Tls = #{args => ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(priv_dir, Config))]},
    [A, B] = [start(Config, Name, Tls) || Name <- [crowd1, crowd2]],
    Nodes = lists:duplicate(10, crowd2@localhost),
    ?assertEqual([ok || _ <- Nodes], call(A, {rpc, pmap, [{epmesh, diagnose}, [], Nodes]})),
    ?assertEqual(<<>>, synced_log(B)).

badInput(Config) ->
    A = ?config(client, Config),
    [?assertEqual({error, {bad_name, Bad}}, diagnose(A, Bad)) || Bad <- [a, 1, <<255, "@h">>]],
    NoNode = start(Config, undefined, ordinary()),
    ?assertMatch({pang, #{cause := not_distributed}}, diagnose(NoNode, "client@localhost")).

unknownName(Config) ->
    [pang(A, nobody@localhost, unknown_name, "does not know nobody@") || A <- both(Config)].

%% The nodes resolve from the hosts file alone, so no name server is asked.
unresolvedHost(Config) ->
    [Client, Plain] = both(Config),
    pang(Client, b@nowhere, unresolved_host, "no peer knows the node"),
    map(Config, b@nowhere, 1),
    pang(Plain, b@nowhere, unresolved_host, "epmesh env").

closedPort(Config) ->
    Port = epmesh_world:free_port(),
    map(Config, closed@localhost, Port),
    Finding = pang(?config(client, Config), closed@localhost, port_closed, "Nothing listens"),
    ?assertMatch(#{address := {127, 0, 0, 1}, port := Port}, Finding).

%% Linux drops the packets for a listener whose queue is full, as a firewall does.
filteredPort(Config) ->
    {ok, Listener} = gen_tcp:listen(0, [{ip, {127, 0, 0, 1}}, {backlog, 0}]),
    {ok, Port} = inet:port(Listener),
    until(fun() -> gen_tcp:connect({127, 0, 0, 1}, Port, [], ?SHORT) =:= {error, timeout} end),
    map(Config, filtered@localhost, Port),
    ?assertMatch(
        {pang, #{cause := port_filtered, reason := timeout, port := Port}},
        diagnose(start(Config, walled, #{deadlines => #{dial => ?SHORT}}), filtered@localhost)
    ).

anotherProgram(Config) ->
    Port = epmesh_world:listener(fun(Socket) -> gen_tcp:send(Socket, "HTTP/1.1 400\r\n\r\n") end),
    map(Config, web@localhost, Port),
    pang(?config(client, Config), web@localhost, no_answer, "another program").

anotherNode(Config) ->
    [Client, _] = both(Config),
    {ok, #{port := Port}} = call(Client, {epmesh, lookup, [plain@localhost]}),
    map(Config, old@localhost, Port),
    Finding = pang(Client, old@localhost, other_node, "is plain@localhost, not old@localhost"),
    ?assertMatch(#{found := <<"plain@localhost">>}, Finding).

shortAgainstLongNames(Config) ->
    Short = ?config(plain, Config),
    Long = start(Config, long, #{longnames => true, host => "127.0.0.1"}),
    pang(Short, 'long@127.0.0.1', name_kind, "has a long name, and this node a short one"),
    pang(Short, long@localhost, name_kind, "long@127.0.0.1 has a long name"),
    pang(Long, plain@localhost, name_kind, "The host of plain@localhost has no dot").

longNamesWithoutADot(Config) ->
    [A, _] = [start(Config, Name, #{longnames => true}) || Name <- [dotless1, dotless2]],
    pang(A, dotless2@localhost, name_kind, "The host of dotless2@localhost has no dot").

ipv4AgainstIpv6(Config) ->
    case gen_tcp:listen(0, [inet6, {ip, {0, 0, 0, 0, 0, 0, 0, 1}}]) of
        {ok, _} ->
            Flags = ["-proto_dist", "inet6_tcp", "-kernel", "inet_dist_use_interface"],
            Six = start(Config, six, #{args => Flags ++ ["{0,0,0,0,0,0,0,1}"]}),
            Four = ?config(plain, Config),
            pang(Four, six@localhost, address_family, "only be reached over IPv6"),
            pang(Six, plain@localhost, address_family, "only be reached over IPv4");
        {error, _} ->
            {skip, "this host has no IPv6"}
    end.

tlsAgainstClearText(Config) ->
    Tls = #{args => ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(priv_dir, Config))]},
    [A, _] = [start(Config, Name, Tls) || Name <- [tls1, tls2]],
    pang(?config(client, Config), tls2@localhost, tls_mismatch, "uses TLS, and this node clear"),
    ok = epmesh_world:set_timeouts(A, #{tls => ?SHORT}),
    ?assertMatch({pang, #{cause := tls_mismatch, own := tls}}, diagnose(A, plain@localhost)),
    ok = epmesh_world:set_timeouts(A, #{}),
    ?assertEqual(ok, diagnose(A, tls2@localhost)),
    true = call(A, {erlang, set_cookie, [tls2@localhost, another]}),
    pang(A, tls2@localhost, cookie, "another cookie"),
    %% This node trusts only its own certificate, which did not sign the other nodes' certificates.
    Pem = filename:join(?config(priv_dir, Config), "node.pem"),
    Flags = ["server_certfile", Pem, "client_cacertfile", Pem, "client_verify", "verify_peer"],
    Strict = start(Config, tls3, #{args => ["-proto_dist", "inet_tls", "-ssl_dist_opt" | Flags]}),
    pang(Strict, tls2@localhost, tls_failed, "unknown_ca").

cookie(Config) ->
    B = start(Config, locked, #{}),
    true = call(B, {erlang, set_cookie, [locked@localhost, s3cret]}),
    [pang(A, locked@localhost, cookie, "has another cookie") || A <- both(Config)],
    ?assertMatch({match, _}, re:run(synced_log(B), "epmesh-diagnose-.* Invalid challenge reply")),
    A = ?config(client, Config),
    true = call(A, {erlang, set_cookie, [locked@localhost, s3cret]}),
    ?assertEqual(ok, diagnose(A, "locked@localhost")).

cookieForTheCaller(Config) ->
    B = start(Config, choosy, #{}),
    true = call(B, {erlang, set_cookie, [client@localhost, s3cret]}),
    [Client, Plain] = both(Config),
    pang(Client, choosy@localhost, cookie, "another cookie for this node's name"),
    ?assertEqual(ok, diagnose(Plain, choosy@localhost)),
    %% The check's own name gets the usual cookie, so it cannot tell that this ping succeeds.
    true = call(Client, {erlang, set_cookie, [choosy@localhost, s3cret]}),
    {pang, #{text := Text}} = diagnose(Client, choosy@localhost),
    ?assertNotEqual(nomatch, string:find(Text, "a ping may still succeed")),
    ?assertEqual(pong, call(Client, {net_adm, ping, [choosy@localhost]})),
    ?assertEqual(ok, diagnose(Client, choosy@localhost)).

allowList(Config) ->
    Client = ?config(client, Config),
    B = start(Config, picky, #{}),
    ok = call(B, {net_kernel, allow, [[client@localhost]]}),
    pang(B, plain@localhost, not_allowed, "is not on this node's allow list"),
    ?assertMatch({unknown, #{cause := allow_list}}, diagnose(Client, picky@localhost)),
    ?assertEqual(pong, call(Client, {net_adm, ping, [picky@localhost]})).

autoConnectNever(Config) ->
    A = start(Config, never, #{args => ["-kernel", "dist_auto_connect", "never"]}),
    pang(A, plain@localhost, auto_connect, "dist_auto_connect never"),
    true = call(A, {net_kernel, connect_node, [plain@localhost]}),
    ?assertEqual(ok, diagnose(A, plain@localhost)).

%% This test does not ping after the disconnect, because the ping would wait for the other node.
autoConnectOnce(Config) ->
    A = start(Config, once, #{args => ["-kernel", "dist_auto_connect", "once"]}),
    B = start(Config, lost, #{}),
    ?assertEqual(ok, diagnose(A, lost@localhost)),
    pong = call(A, {net_adm, ping, [lost@localhost]}),
    true = call(B, {erlang, disconnect_node, [once@localhost]}),
    until(fun() -> call(A, {net_kernel, nodes_info, []}) =:= {ok, []} end),
    _ = call(A, {sys, get_status, [net_kernel, ?HANG]}),
    ?assertMatch({pang, #{cause := auto_connect, own := once}}, diagnose(A, lost@localhost)).

%% This host does not have the source address in the options, so every connection fails to bind.
connectOptions_areThoseOfDistribution(Config) ->
    Options = ["-kernel", "inet_dist_connect_options", "[{ip,{192,0,2,1}}]"],
    A = start(Config, bound, #{args => Options}),
    ?assertMatch({pang, #{reason := eaddrnotavail}}, diagnose(A, plain@localhost)),
    ?assertEqual(pang, call(A, {net_adm, ping, [plain@localhost]})).

fixedPort_isNotReportedAsOldRelease(Config) ->
    {ok, #{port := Port}} = call(?config(client, Config), {epmesh, lookup, [plain@localhost]}),
    Args = ["-dist_listen", "false", "-erl_epmd_port", integer_to_list(Port)],
    A = start(Config, fixed, maps:put(args, Args, ordinary())),
    ?assertEqual(ok, diagnose(A, plain@localhost)).

%% Up to OTP 25 a node with TLS logs a crash if its caller leaves right after the handshake.
tls_logsNothing(Config) ->
    Tls = #{args => ["-proto_dist", "inet_tls" | epmesh_world:tls(?config(priv_dir, Config))]},
    [A, B] = [start(Config, Name, Tls) || Name <- [quiet1, quiet2]],
    [?assertEqual(ok, diagnose(A, quiet2@localhost)) || _ <- lists:seq(1, 30)],
    ?assertEqual(<<>>, synced_log(B)).

%% Only the peer knows whether an open connection is cut.
silentPeer_isNotOk(Shared) ->
    Port = epmesh_world:free_port(),
    #{pid := Peer} = epmesh_world:peer(?config(priv_dir, Shared), Port),
    [A, _] = [start([{port, Port} | Shared], Name, #{}) || Name <- [near, far]],
    pong = call(A, {net_adm, ping, [far@localhost]}),
    "" = os:cmd("kill -STOP " ++ integer_to_list(Peer)),
    ok = epmesh_world:set_timeouts(A, ?SHORT_ANSWERS),
    ?assertMatch({unknown, #{cause := cuts_unknown}}, diagnose(A, far@localhost)).

%% The other node's epmd answers, but only the silent peer could tell whether the returned port
%% belongs to a relay, where a cut may apply.
silentPeer_beforeConnecting_isNotOk(Config) ->
    {ok, Silent} = gen_tcp:listen(0, [{ip, {127, 0, 0, 1}}]),
    {ok, Port} = inet:port(Silent),
    Env = [{"EPMESH_PEER", "127.0.0.1:" ++ integer_to_list(Port)}],
    A = start(Config, unsure, (ordinary())#{env => Env, deadlines => ?SHORT_ANSWERS}),
    ?assertMatch({unknown, #{cause := cuts_unknown}}, diagnose(A, plain@localhost)).

notBeam_getsNoConnection(Config) ->
    Listener = register_listener(?config(port, Config), $h),
    [?assertMatch({unknown, #{cause := not_beam}}, diagnose(A, c@localhost)) || A <- both(Config)],
    ?assertEqual({error, timeout}, gen_tcp:accept(Listener, 0)).

askNodesOff_getsNoConnection(Config) ->
    Port = epmesh_world:free_port(),
    Flags = ["--gossip-port", "0", "--ask-nodes", "false"],
    _ = epmesh_world:peer(?config(priv_dir, Config), Port, Flags, []),
    A = start([{port, Port} | Config], asking, #{}),
    Listener = register_listener(Port, $M),
    ?assertMatch({unknown, #{cause := ask_nodes}}, diagnose(A, c@localhost)),
    ?assertEqual({error, timeout}, gen_tcp:accept(Listener, 0)).

%% Registers a listening socket as the node c, until the test ends.
register_listener(EpmdPort, Type) ->
    {ok, Listener} = gen_tcp:listen(0, []),
    {ok, Port} = inet:port(Listener),
    {ok, Epmd} = gen_tcp:connect({127, 0, 0, 1}, EpmdPort, [binary, {active, false}]),
    ok = gen_tcp:send(Epmd, <<14:16, $x, Port:16, Type, 0, 6:16, 5:16, 1:16, "c", 0:16>>),
    {ok, <<$v, 0, _:32>>} = gen_tcp:recv(Epmd, 6),
    Listener.

via(Config) ->
    Via = "127.0.0.1:" ++ integer_to_list(?config(port, Config)),
    Laptop = start(Config, laptop, #{env => [{"EPMESH_VIA", Via}]}),
    ?assertEqual(ok, diagnose(Laptop, plain@localhost)),
    pang(Laptop, nobody@localhost, via, "cannot reach nobody@localhost through EPMESH_VIA"),
    true = call(Laptop, {erlang, set_cookie, [plain@localhost, another]}),
    pang(Laptop, plain@localhost, cookie, "another cookie"),
    Lost = start(Config, astray, #{env => [{"EPMESH_VIA", "a:b"}]}),
    pang(Lost, plain@localhost, via, "not an address").

cut(Shared) ->
    Port = epmesh_world:free_port(),
    Flags = ["--gossip-port", "0", "--relay", "all"],
    _ = epmesh_world:peer(?config(priv_dir, Shared), Port, Flags, []),
    Config = [{port, Port} | Shared],
    [A, B, _] = [start(Config, Name, ordinary()) || Name <- [a, b, c]],
    [epmesh_world:await_full_name(A, Name) || Name <- [a@localhost, b@localhost, c@localhost]],
    pong = call(A, {net_adm, ping, [b@localhost]}),
    {ok, _} = call(A, {epmesh, cut_cables, [a@localhost, b@localhost]}),
    ?assertMatch({pang, #{cause := cut}}, diagnose(B, a@localhost)),
    {ok, _} = call(A, {epmesh, cut_cables, [a@localhost, b@localhost, #{treatment => reset}]}),
    until(fun() -> call(A, {erlang, nodes, []}) =:= [] end),
    [Id] = [binary_to_list(It) || {cut, #{rule := It}} <- call(A, {epmesh, cables, []})],
    pang(A, b@localhost, cut, "'epmesh fix --rule " ++ Id ++ "' ends it"),
    ?assertEqual(ok, diagnose(A, c@localhost)),
    ok = call(A, {epmesh, fix_cables, []}),
    ?assertEqual(ok, diagnose(A, b@localhost)).

pang(From, Node, Cause, Words) ->
    Result = diagnose(From, Node),
    ?assertMatch({pang, #{cause := Cause}}, Result),
    {pang, #{text := Text} = Finding} = Result,
    ?assertNotEqual(nomatch, string:find(Text, Words), Text),
    ?assertEqual(pang, call(From, {net_adm, ping, [Node]})),
    ct:log("~ts", [Text]),
    Finding.

diagnose(From, Node) ->
    call(From, {epmesh, diagnose, [Node]}).

%% The two shared nodes: one with the epmd module epmesh_epmd, and one without.
both(Config) ->
    [?config(client, Config), ?config(plain, Config)].

ordinary() ->
    Paths = ["-pa", epmesh_world:ebin(), epmesh_world:tests()],
    #{flags => ["-start_epmd", "false", "-setcookie", "epmesh" | Paths]}.

start(Config, Name, Options) ->
    Node = epmesh_world:node(?config(priv_dir, Config), Name, Options#{
        port => ?config(port, Config)
    }),
    ok = call(Node, {inet_db, set_lookup, [[file]]}),
    ok = call(Node, {inet_db, add_host, [{127, 0, 0, 1}, ["localhost"]]}),
    Node.

map(Config, Node, Port) ->
    ok = call(?config(client, Config), {epmesh, add_node, [Node, {127, 0, 0, 1}, Port]}).

%% A process that keeps its nodeup and nodedown messages. It is interpreted, since the node may run
%% another release than this module was compiled for.
monitor_nodes(Node) ->
    {ok, Tokens, _} = erl_scan:string(
        "Caller = self(),"
        "spawn(fun() ->"
        "    net_kernel:monitor_nodes(true), Caller ! self(), timer:sleep(infinity)"
        "end),"
        "receive Pid -> Pid end."
    ),
    {ok, Exprs} = erl_parse:parse_exprs(Tokens),
    {value, Pid, _} = call(Node, {erl_eval, exprs, [Exprs, []]}),
    Pid.

messages(Node, Process) ->
    {messages, Messages} = call(Node, {erlang, process_info, [Process, messages]}),
    Messages.

%% The documented uses of epmdless, with and without a peer.
-module(epmdless_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("../../epmesh/test/epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

all() ->
    [
        variablePorts_addNodeOnOneNode_makesAFullMesh,
        setNodes_replacesOnlyThisNodesMappings,
        remoteShell_takesThePortFromTheEnvironment,
        remoteShell_withThePortOfATunnel_ignoresALocalNodeOfThatName,
        staticPort_isUsedForAllNodes,
        protoDist_listensOnConfiguredPort,
        protoDist_usesConfiguredTransport,
        protoDist_whileAnApplicationStops_connects,
        fallbackPort_reachesUnmigratedNodes,
        fallbackPort_hasLowestPriority,
        duplicateName_nodeStillStarts,
        withoutPeer_mappingsWorkAndAreLoggedOnce,
        withoutPeer_anyNameOfTheHostFindsTheNode,
        withoutToken_mappingsApplyOnlyLocally,
        peerAppears_mappingsAreShared_andRemovalsAreNotUndone,
        lateChanges_replaceOnlyOlderMappings,
        twoAddresses_localMappingWinsWhileItsPortIsOpen,
        twoAddresses_registeredNode_localMappingWins,
        twoAddresses_noLocalMapping_resolvedAddressWins,
        resolverHangs_isAwaitedOnlyIfTheKnownAddressIsDead,
        resolvedAddressIsDead_usesMeshAddressAndWarnsOnce,
        outdatedMapping_fallbackPortIsUsed,
        lonePeerLosesItsData_mappingsAreSharedAgain,
        meshPeerLosesItsData_removalIsNotUndone,
        hostThatOnlyTheNodeResolves_isSharedByAddress,
        otherEpmdModule_getsTheErrorsOfTheMesh
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_testcase(Case, Config) ->
    [{dir, epmesh_world:case_dir(Case, Config)} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

%% Nodes a, b and c of epmdless's README, each on its own port.
variablePorts_addNodeOnOneNode_makesAFullMesh(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    BPort = epmesh_world:free_port(),
    %% Node b has no peer to register with, so other nodes can find it only through a mapping.
    Nobody = epmesh_world:free_port(),
    B = start(Config, Nobody, b, epmdless_client, [{"ERL_DIST_PORT", str(BPort)}]),
    APort = epmesh_world:free_port(),
    A = start(Config, Port, a, epmdless_client, [{"ERL_DIST_PORT", str(APort)}]),
    C = start(Config, Port, c, epmdless_client, []),
    ?assertEqual([{dist_port, APort}], epmesh_world:call(A, {epmdless_client, get_info, []})),
    {port, CPort, 6} = epmesh_world:call(A, {epmdless_client, port_please, ["c", "localhost"]}),
    ?assertEqual([{dist_port, CPort}], epmesh_world:call(C, {epmdless_client, get_info, []})),
    ?assertEqual(
        {port, APort, 6}, epmesh_world:call(C, {epmdless_client, port_please, ["a", "localhost"]})
    ),
    ?assertEqual(pang, ping(C, 'b@localhost')),

    ?assertEqual(ok, epmesh_world:call(A, {epmdless_client, add_node, ['b@localhost', BPort]})),
    Listed = [{{"b", {127, 0, 0, 1}}, {"localhost", BPort}}],
    ?assertEqual(Listed, epmesh_world:call(A, {epmdless_client, list_nodes, []})),
    ?assertEqual(Listed, epmesh_world:call(C, {epmdless_dist, list_nodes, []})),
    epmesh_world:until(fun() -> ping(C, 'b@localhost') =:= pong end),
    %% b cannot find other nodes, so they must connect to it.
    ?assertEqual(pong, ping(A, 'b@localhost')),
    ?assertEqual(pong, ping(C, 'a@localhost')),
    epmesh_world:until(fun() -> nodes_of(A) =:= ['b@localhost', 'c@localhost'] end),

    ?assertEqual(ok, epmesh_world:call(C, {epmdless_client, remove_node, ['b@localhost']})),
    ?assertEqual(ok, epmesh_world:call(C, {epmdless_client, remove_node, ['b@localhost']})),
    ?assertEqual([], epmesh_world:call(A, {epmdless_client, list_nodes, []})),
    ?assertEqual(
        {error, {bad_name, b}}, epmesh_world:call(A, {epmdless_client, add_node, [b, 8002]})
    ),
    ?assertEqual(
        {error, nxdomain},
        epmesh_world:call(A, {epmdless_client, add_node, ['b@no.such.host.invalid', 8002]})
    ),
    ?assertEqual([], lists:flatmap(fun epmesh_world:crashes/1, [A, B, C])).

setNodes_replacesOnlyThisNodesMappings(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, []),
    Do = fun(F, Args) -> epmesh_world:call(A, {epmdless_dist, F, Args}) end,
    Address = {127, 0, 0, 1},
    ?assertEqual(ok, Do(add_node, ['x@localhost', 8001])),
    ?assertEqual(ok, Do(add_node, ['y@elsewhere', "localhost", 8002])),
    AddZ = {epmdless_client, add_node, ["z", "there", Address, 8003]},
    ?assertEqual(ok, epmesh_world:call(A, AddZ)),
    ?assertEqual(
        [
            {{"x", Address}, {"localhost", 8001}},
            {{"y", Address}, {"elsewhere", 8002}},
            {{"z", Address}, {"there", 8003}}
        ],
        lists:sort(Do(list_nodes, []))
    ),
    ?assertEqual(ok, Do(set_nodes, [[{'x@localhost', 9001}, {'w@localhost', 9002}]])),
    ?assertEqual(
        [{{"w", Address}, {"localhost", 9002}}, {{"x", Address}, {"localhost", 9001}}],
        lists:sort(Do(list_nodes, []))
    ),
    ?assertEqual({error, {bad_port, 0}}, Do(set_nodes, [[{'x@localhost', 0}]])),
    B = start(Config, Port, b, epmdless_client, []),
    ?assertEqual(ok, dist(B, set_nodes, [[{nohost, 9000}, {'v@localhost', 9003}]])),
    logged_once(B, "set_nodes leaves out nohost"),
    ?assertEqual(ok, Do(set_nodes, [[]])),
    lists_ports(A, [{"v", 9003}]).

remoteShell_takesThePortFromTheEnvironment(Config) ->
    APort = epmesh_world:free_port(),
    Nobody = epmesh_world:free_port(),
    _ = start(Config, Nobody, a, epmdless_client, [{"ERL_DIST_PORT", str(APort)}]),
    Ask = fun(Variable, Port, Flags) ->
        epmesh_world:erl(
            Nobody,
            flags(epmdless_client) ++ ["-sname", "shell@localhost"] ++ Flags ++
                ["-eval", "io:format(\"~p\", [net_adm:ping('a@localhost')]), halt()."],
            [{Variable, str(Port)}]
        )
    end,
    Deaf = ["-dist_listen", "false"],
    ?assertEqual({0, <<"pong">>}, Ask("ERL_DIST_PORT", APort, Deaf)),
    ?assertEqual({0, <<"pong">>}, Ask("EPMDLESS_REMSH_PORT", APort, Deaf)),
    ?assertEqual({0, <<"pong">>}, Ask("EPMDLESS_REMSH_PORT", APort, [])),
    ?assertEqual({0, <<"pang">>}, Ask("ERL_DIST_PORT", epmesh_world:free_port(), Deaf)),
    %% A node that dialled itself would log that, and wait for net_setuptime.
    ?assertEqual({0, <<"pang">>}, Ask("ERL_DIST_PORT", epmesh_world:free_port(), [])).

remoteShell_withThePortOfATunnel_ignoresALocalNodeOfThatName(Config) ->
    [Port, Nobody, Tunnel, Closed] = [epmesh_world:free_port() || _ <- lists:seq(1, 4)],
    _ = epmesh_world:peer(?config(dir, Config), Port),
    _Local = start(Config, Port, app, epmesh_epmd, []),
    #{pid := Far} = start(Config, Nobody, app, epmdless_client, [{"ERL_DIST_PORT", str(Tunnel)}]),
    Reached = fun(Module, Env, Flags) ->
        Shell = start(Config, Port, shell, Module, Env, ["-dist_listen", "false" | Flags]),
        Pid = epmesh_world:call(Shell, {rpc, call, [app@localhost, os, getpid, []]}),
        ok = epmesh_world:stop(Shell),
        Pid
    end,
    ?assertEqual(str(Far), Reached(epmesh_epmd, [], ["-erl_epmd_port", str(Tunnel)])),
    ?assertEqual(str(Far), Reached(epmdless_static, [], ["-erl_epmd_port", str(Tunnel)])),
    ?assertEqual(str(Far), Reached(epmdless_client, [{"EPMDLESS_REMSH_PORT", str(Tunnel)}], [])),
    ?assertEqual({badrpc, nodedown}, Reached(epmesh_epmd, [], ["-erl_epmd_port", str(Closed)])).

staticPort_isUsedForAllNodes(Config) ->
    Port = str(epmesh_world:free_port()),
    Nobody = epmesh_world:free_port(),
    One = fun(Name, Host) ->
        epmesh_world:node(?config(dir, Config), Name, #{
            port => Nobody,
            host => Host,
            longnames => true,
            flags => flags(epmdless_static),
            args => [
                "-erl_epmd_port", Port, "-kernel", "inet_dist_use_interface", address(Host)
            ]
        })
    end,
    A = One(test, "127.0.0.2"),
    B = One(test, "127.0.0.3"),
    C = One(test, "127.0.0.4"),
    ?assertEqual(pong, ping(A, 'test@127.0.0.3')),
    ?assertEqual(pong, ping(A, 'test@127.0.0.4')),
    epmesh_world:until(fun() -> nodes_of(B) =:= ['test@127.0.0.2', 'test@127.0.0.4'] end),
    epmesh_world:until(fun() -> nodes_of(C) =:= ['test@127.0.0.2', 'test@127.0.0.3'] end).

protoDist_listensOnConfiguredPort(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    Given = [epmesh_world:free_port() || _ <- [a, b, c]],
    [ByVariable, BySetting, ByBoth] = Given,
    Env = fun(P) -> [{"EPMDLESS_DIST_PORT", str(P)}] end,
    Setting = fun(P) -> ["-epmdless", "listen_port", str(P)] end,
    A = start(Config, Port, a, epmdless_client, Env(ByVariable), proto()),
    B = start(Config, Port, b, epmdless_client, [], proto() ++ Setting(BySetting)),
    C = start(Config, Port, c, epmesh_epmd, Env(ByBoth), proto() ++ Setting(BySetting)),
    [
        epmesh_world:until(fun() ->
            Ask = {epmdless_client, port_please, [Name, "localhost"]},
            case epmesh_world:call(A, Ask) of
                {port, Listens, 6} -> true;
                Other -> Other
            end
        end)
     || {Name, Listens} <- lists:zip(["a", "b", "c"], Given)
    ],
    ?assertEqual(pong, ping(A, 'b@localhost')),
    ?assertEqual(pong, ping(C, 'a@localhost')),
    epmesh_world:until(fun() -> nodes_of(B) =:= ['a@localhost', 'c@localhost'] end).

protoDist_usesConfiguredTransport(Config) ->
    Dir = ?config(dir, Config),
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port),
    Tls = proto() ++ ["-epmdless", "transport", "tls" | epmesh_world:tls(Dir)],
    A = start(Config, Port, a, epmdless_client, [], Tls),
    _ = start(Config, Port, b, epmdless_client, [], Tls),
    Plain = start(Config, Port, c, epmdless_client, [], proto()),
    ?assertEqual(pong, ping(A, 'b@localhost')),
    ?assertEqual(pang, ping(Plain, 'b@localhost')).

protoDist_whileAnApplicationStops_connects(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, [], proto() ++ ["-pa", epmesh_world:tests()]),
    _ = start(Config, Port, b, epmdless_client, []),
    Ping = {net_adm, ping, ['b@localhost']},
    ?assertEqual(pong, epmesh_world:call(A, {epmesh_stopping, apply_in_stop, [Ping]})).

proto() ->
    ["-proto_dist", "epmdless_proto"].

%% The nodes with Plain flags stand in for nodes that still use the original epmdless library.
fallbackPort_reachesUnmigratedNodes(Config) ->
    Port = str(epmesh_world:free_port()),
    Nobody = epmesh_world:free_port(),
    One = fun(Host, Flags) ->
        epmesh_world:node(?config(dir, Config), app, #{
            port => Nobody,
            host => Host,
            longnames => true,
            flags => Flags,
            env => [{"ERL_DIST_PORT", Port}],
            args => ["-kernel", "inet_dist_use_interface", address(Host)]
        })
    end,
    Plain = ["-start_epmd", "false", "-erl_epmd_port", Port, "-setcookie", "epmesh"],
    Moved = One("127.0.0.2", flags(epmdless_client)),
    Old = One("127.0.0.3", Plain),
    _ = One("127.0.0.4", Plain),
    ?assertEqual(pong, ping(Old, 'app@127.0.0.4')),
    ?assertEqual(ok, mesh(Moved, diagnose, ['app@127.0.0.3'])),
    ?assertEqual(pong, ping(Moved, 'app@127.0.0.3')),
    epmesh_world:until(fun() -> nodes_of(Moved) =:= ['app@127.0.0.3', 'app@127.0.0.4'] end).

fallbackPort_hasLowestPriority(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    [APort, BPort, Closed] = [epmesh_world:free_port() || _ <- [a, b, closed]],
    A = start(Config, Port, a, epmdless_client, [{"ERL_DIST_PORT", str(APort)}]),
    _ = start(Config, Port, b, epmdless_client, [{"ERL_DIST_PORT", str(BPort)}]),
    Unknown = {epmdless_client, address_please, ["unknown", "localhost", inet]},
    ?assertEqual({error, noport}, epmesh_world:call(A, Unknown)),
    true = epmesh_world:call(A, {os, putenv, ["ERL_DIST_PORT", "8008"]}),
    ?assertEqual(8008, port(A, "unknown")),
    true = epmesh_world:call(A, {os, putenv, ["EPMDLESS_REMSH_PORT", "8009"]}),
    ?assertEqual(8009, port(A, "unknown")),
    await_port(A, "b", BPort),
    %% A mapped port overrides the registered port only if it accepts connections.
    Forwarded = epmesh_proxy:start(BPort),
    ok = dist(A, add_node, ['b@localhost', maps:get(port, Forwarded)]),
    await_port(A, "b", maps:get(port, Forwarded)),
    ok = dist(A, add_node, ['b@localhost', Closed]),
    await_port(A, "b", BPort).

duplicateName_nodeStillStarts(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:c_epmd(Port),
    First = start(Config, Port, a, epmdless_client, []),
    epmesh_world:until(fun() -> registered(First) =:= epmd end),
    Second = start(Config, Port, a, epmdless_client, []),
    ?assert(epmesh_world:call(Second, {erlang, is_alive, []})).

withoutPeer_mappingsWorkAndAreLoggedOnce(Config) ->
    [Nobody, BPort] = [epmesh_world:free_port() || _ <- [nobody, b]],
    A = start(Config, Nobody, a, epmdless_client, []),
    _ = start(Config, Nobody, b, epmdless_client, [{"ERL_DIST_PORT", str(BPort)}]),
    ?assertEqual([], dist(A, list_nodes, [])),
    ?assertEqual(ok, dist(A, add_node, ['b@localhost', BPort])),
    ?assertEqual(pong, ping(A, 'b@localhost')),
    ?assertEqual(ok, dist(A, set_nodes, [[{'b@localhost', BPort}, {'c@localhost', 8003}]])),
    ?assertEqual([{"b", BPort}, {"c", 8003}], ports(A)),
    logged_once(A, "mapping of c@localhost holds only on this node: no peer answers"),
    logged_once(A, "mapping of b@localhost"),
    ?assertEqual(ok, dist(A, remove_node, ['c@localhost'])),
    ?assertEqual([{{"b", {127, 0, 0, 1}}, {"localhost", BPort}}], dist(A, list_nodes, [])),
    ?assertEqual(unknown, port(A, "c")),
    ?assertEqual({error, {bad_port, 0}}, dist(A, add_node, ['b@localhost', 0])),
    ?assertEqual({error, {bad_host, {1, 2}}}, dist(A, add_node, ['b@localhost', {1, 2}, 1])),
    ?assertEqual({error, {bad_name, b}}, dist(A, remove_node, [b])),
    ?assertEqual([], epmesh_world:crashes(A)).

withoutPeer_anyNameOfTheHostFindsTheNode(Config) ->
    A = start(Config, epmesh_world:free_port(), a, epmdless_client, []),
    Here = {127, 0, 0, 1},
    Client = fun(F, Args) -> epmesh_world:call(A, {epmdless_client, F, Args}) end,
    ?assertEqual(ok, Client(add_node, ["b", Here, Here, 8002])),
    ?assertEqual({port, 8002, 6}, Client(port_please, ["b", Here])),
    ?assertEqual(8002, port(A, "b")),
    ?assertEqual(ok, Client(remove_node, ['b@localhost'])),
    ?assertEqual([], Client(list_nodes, [])).

withoutToken_mappingsApplyOnlyLocally(Config) ->
    Dir = ?config(dir, Config),
    [Token, Copy] = [filename:join(Dir, Name) || Name <- ["operator", "copy"]],
    ok = file:write_file(Token, "0123456789abcdef"),
    ok = file:change_mode(Token, 8#600),
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(Dir, Port, ["--gossip-port", "0", "--operator-file", Token], []),
    %% The node A does not find the token in the file that the peer names.
    Moved = Token ++ ".moved",
    ok = file:rename(Token, Moved),
    Operator = start(Config, Port, op, epmesh_epmd, [{"EPMESH_OPERATOR_FILE", Moved}]),
    A = start(Config, Port, a, epmdless_client, []),
    [ok = mesh(Operator, add_node, [Node, 8001]) || Node <- [old@localhost, gone@localhost]],
    await_port(A, "gone", 8001),
    [ok = dist(A, add_node, [N, 8002]) || N <- [old@localhost, x@localhost, y@localhost]],
    ok = dist(A, remove_node, [gone@localhost]),
    ?assertEqual([8002, 8002, unknown], [port(A, Name) || Name <- ["old", "x", "gone"]]),
    ?assertEqual([{"old", 8002}, {"x", 8002}, {"y", 8002}], ports(A)),
    ?assertEqual([{"gone", 8001}, {"old", 8001}], ports(Operator)),
    logged_once(A, "or run 'epmesh add-node x@localhost 8002'"),
    logged_once(A, "or run 'epmesh remove-node gone@localhost'"),

    %% The operator's later changes override the node's unshared mapping.
    ok = mesh(Operator, add_node, [x@localhost, 8003]),
    await_port(A, "x", 8003),
    ok = mesh(Operator, remove_node, [x@localhost]),
    await_port(A, "x", unknown),

    true = epmesh_world:call(A, {os, putenv, ["EPMESH_OPERATOR_FILE", Copy]}),
    logged_once(A, "mapping of y@localhost holds only on this node: the operator token cannot"),
    ok = file:rename(Moved, Copy),
    lists_ports(Operator, [{"old", 8002}, {"y", 8002}]),
    logged_once(A, "or run 'epmesh add-node y@localhost 8002'").

peerAppears_mappingsAreShared_andRemovalsAreNotUndone(Config) ->
    Port = epmesh_world:free_port(),
    Proxy = epmdless_proxy:new(Port),
    A = start(Config, maps:get(port, Proxy), a, epmdless_client, []),
    [ok = dist(A, add_node, [Node, 8002]) || Node <- [x@localhost, y@localhost]],
    _ = epmesh_world:peer(?config(dir, Config), Port),
    Operator = start(Config, Port, op, epmesh_epmd, []),
    reconnect(Proxy),
    lists_ports(Operator, [{"x", 8002}, {"y", 8002}]),
    ok = mesh(Operator, remove_node, [x@localhost]),
    await_port(A, "x", unknown),

    %% The operator removes y while the node is cut off from its peer, and the node adds y again.
    %% The removal must win.
    disconnect(Proxy, A),
    ok = mesh(Operator, remove_node, [y@localhost]),
    [ok = dist(A, add_node, [Node, 8002]) || Node <- [y@localhost, z@localhost]],
    ?assertEqual(8002, port(A, "y")),
    reconnect(Proxy),
    await_port(A, "y", unknown),
    lists_ports(Operator, [{"z", 8002}]),
    ?assertEqual([], epmesh_world:crashes(A)).

lateChanges_replaceOnlyOlderMappings(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    Operator = start(Config, Port, op, epmesh_epmd, []),
    [AProxy, BProxy] = [epmdless_proxy:new(Port) || _ <- [a, b]],
    lists:foreach(fun reconnect/1, [AProxy, BProxy]),
    A = start(Config, maps:get(port, AProxy), a, epmdless_client, []),
    B = start(Config, maps:get(port, BProxy), b, epmdless_client, []),
    Before = [old@localhost, gone@localhost, kept@localhost],
    [ok = mesh(Operator, add_node, [N, 8000]) || N <- Before],
    await_port(A, "kept", 8000),
    disconnect(AProxy, A),
    disconnect(BProxy, B),
    [ok = dist(A, add_node, [N, 8001]) || N <- [old@localhost, new@localhost, both@localhost]],
    [ok = dist(A, remove_node, [N]) || N <- [gone@localhost, kept@localhost]],
    next_millisecond(),
    ok = dist(B, add_node, [both@localhost, 8002]),
    [ok = mesh(Operator, add_node, [N, 8003]) || N <- [new@localhost, kept@localhost]],
    reconnect(AProxy),
    AfterA = [{"both", 8001}, {"kept", 8003}, {"new", 8003}, {"old", 8001}],
    lists_ports(A, AfterA),
    lists_ports(Operator, AfterA),
    await_port(A, "new", 8003),
    %% b added its mapping before a shared, but after a added. The time of add_node decides.
    reconnect(BProxy),
    lists_ports(Operator, [{"both", 8002} | tl(AfterA)]),
    await_port(A, "both", 8002).

%% The node resolves the host to 127.0.0.2, and the peer to another address.
twoAddresses_localMappingWinsWhileItsPortIsOpen(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, []),
    Own = resolves_localhost(A, {127, 0, 0, 2}),
    {ok, Listen} = gen_tcp:listen(0, [{ip, Own}, {backlog, 128}]),
    {ok, BPort} = inet:port(Listen),
    ok = dist(A, add_node, [b@localhost, BPort]),
    InMesh = in_table(A, <<"b@localhost">>),
    ?assertNotEqual(Own, InMesh),
    ?assertEqual({Own, BPort}, endpoint(A, "b")),
    ?assertEqual([{{"b", InMesh}, {"localhost", BPort}}], dist(A, list_nodes, [])),

    %% Simulate a host that has moved to the mesh's address. Adding the mapping again must not bring
    %% back the old address.
    ok = gen_tcp:close(Listen),
    ?assertEqual({InMesh, BPort}, endpoint(A, "b")),
    ?assertEqual([{{"b", InMesh}, {"localhost", BPort}}], dist(A, list_nodes, [])),
    next_millisecond(),
    ok = dist(A, add_node, [b@localhost, BPort]),
    epmesh_world:until(fun() -> endpoint(A, "b") =:= {InMesh, BPort} end),

    %% An address that is slow to answer is still better than one that refuses.
    {ok, Slow} = gen_tcp:listen(BPort, [{ip, Own}, {backlog, 0}, {reuseaddr, true}]),
    {ok, _FillsTheBacklog} = gen_tcp:connect(Own, BPort, []),
    ok = epmesh_world:set_timeouts(A, #{probe => ?SHORT}),
    ?assertEqual({Own, BPort}, endpoint(A, "b")),
    ok = gen_tcp:close(Slow).

twoAddresses_registeredNode_localMappingWins(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, []),
    Own = resolves_localhost(A, {127, 0, 0, 2}),
    Bound = ["-kernel", "inet_dist_use_interface", address("127.0.0.2")],
    BPort = epmesh_world:free_port(),
    _ = start(Config, Port, b, epmdless_client, [{"ERL_DIST_PORT", str(BPort)}], Bound),
    ?assertNotEqual(Own, in_table(A, <<"b@localhost">>)),
    ok = dist(A, add_node, [b@localhost, BPort]),
    ?assertEqual(pong, ping(A, b@localhost)).

%% The original epmdless uses the address that the host name resolves to, which may be in a VPN.
twoAddresses_noLocalMapping_resolvedAddressWins(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    BPort = epmesh_world:free_port(),
    A = start(Config, Port, a, epmdless_client, [{"EPMDLESS_REMSH_PORT", str(BPort)}]),
    Named = resolves_localhost(A, {127, 0, 0, 2}),
    B = start(Config, Port, b, epmdless_client, [{"ERL_DIST_PORT", str(BPort)}]),
    _ = in_table(A, <<"b@localhost">>),
    {ok, OfClient, BPort, _} =
        epmesh_world:call(A, {epmesh_epmd, address_please, ["b", "localhost", inet]}),
    ?assertEqual({OfClient, BPort}, endpoint(A, "b")),

    %% For another node's mapping at the fallback port, only an explicit address overrides the
    %% address that the host name resolves to.
    ok = dist(B, add_node, [c@localhost, "127.0.0.3", BPort]),
    Explicit = in_table(A, <<"c@localhost">>),
    ?assertEqual({{127, 0, 0, 3}, BPort}, endpoint(A, "c")),
    ?assertEqual([{{"c", Explicit}, {"localhost", BPort}}], dist(A, list_nodes, [])),
    ok = dist(B, add_node, [e@localhost, BPort]),
    ?assertNotEqual(Named, in_table(A, <<"e@localhost">>)),
    ?assertEqual({Named, BPort}, endpoint(A, "e")),

    %% If nothing listens at the resolved address, the mesh's address is used.
    Bound = ["-kernel", "inet_dist_use_interface", address("127.0.0.1")],
    _ = start(Config, Port, d, epmdless_client, [], Bound),
    _ = in_table(A, <<"d@localhost">>),
    ?assertEqual(pong, ping(A, d@localhost)).

resolverHangs_isAwaitedOnlyIfTheKnownAddressIsDead(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, []),
    Before = resolves_localhost(A, {127, 0, 0, 2}),
    {ok, Listen} = gen_tcp:listen(0, [{ip, Before}, {backlog, 128}]),
    {ok, BPort} = inet:port(Listen),
    ok = dist(A, add_node, [b@localhost, BPort]),
    _ = in_table(A, <<"b@localhost">>),
    ok = epmesh_world:call(A, {inet_db, set_lookup, [[native]]}),
    {ok, Now} = epmesh_world:call(A, {inet, getaddr, ["localhost", inet]}),
    ok = epmesh_world:call(A, {sys, suspend, [inet_gethost_native, infinity]}),
    ?assertEqual([{"b", BPort}], ports(A)),
    ok = epmesh_world:set_timeouts(A, #{resolve => 1}),
    ?assertEqual({Before, BPort}, endpoint(A, "b")),

    ok = gen_tcp:close(Listen),
    Resume = [?SHORT, sys, resume, [inet_gethost_native]],
    {ok, _} = epmesh_world:call(A, {timer, apply_after, Resume}),
    ?assertEqual({Now, BPort}, endpoint(A, "b")).

%% The advertised address is reserved for documentation (RFC 5737). The test never connects to it.
resolvedAddressIsDead_usesMeshAddressAndWarnsOnce(Config) ->
    Port = epmesh_world:free_port(),
    Flags = ["--gossip-port", "0", "--host-name", "db", "--advertise", "192.0.2.7"],
    _ = new_peer(Config, Port, Flags),
    A = start(Config, Port, a, epmdless_client, [{"EPMDLESS_REMSH_PORT", "8001"}]),
    ok = mesh(A, add_node, [b@db, 8001]),
    InMesh = in_table(A, <<"b@db">>),
    Ask = {epmdless_client, address_please, ["b", "db", inet]},
    ok = epmesh_world:call(A, {inet_db, set_lookup, [[file]]}),
    ok = epmesh_world:call(A, {inet_db, add_host, [{127, 0, 0, 2}, ["db"]]}),
    [?assertEqual({ok, InMesh, 8001, 6}, epmesh_world:call(A, Ask)) || _ <- [first, second]],
    logged_once(A, "using 192.0.2.7 for a node on \"db\", because nothing answers at 127.0.0.2").

outdatedMapping_fallbackPortIsUsed(Config) ->
    [Port, Nobody, Common, Old] = [epmesh_world:free_port() || _ <- [peer, nobody, common, old]],
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, [{"EPMDLESS_REMSH_PORT", str(Common)}]),
    ok = mesh(A, add_node, [b@localhost, Old]),
    await_port(A, "b", Old),
    _ = start(Config, Nobody, b, epmdless_client, [{"ERL_DIST_PORT", str(Common)}]),
    ?assertEqual(pong, ping(A, b@localhost)).

lonePeerLosesItsData_mappingsAreSharedAgain(Config) ->
    Port = epmesh_world:free_port(),
    First = new_peer(Config, Port, ["--gossip-port", "0"]),
    A = start(Config, Port, a, epmdless_client, [epmesh_world:deadlines(#{joining => ?SHORT})]),
    ok = dist(A, add_node, [x@localhost, 8001]),
    _ = in_table(A, <<"x@localhost">>),
    ok = epmesh_world:kill(First),
    _ = new_peer(Config, Port, ["--gossip-port", "0"]),
    Operator = start(Config, Port, op, epmesh_epmd, []),
    epmesh_world:until(fun() ->
        ?assertEqual([{"x", 8001}], ports(A)),
        ports(Operator) =:= [{"x", 8001}]
    end),
    ?assertEqual(8001, port(A, "x")),
    ok = mesh(Operator, remove_node, [x@localhost]),
    await_port(A, "x", unknown),
    ?assertEqual([], ports(A) ++ epmesh_world:crashes(A)).

%% The node's peer is the seed, so at first it is alone and cannot know that it is behind.
meshPeerLosesItsData_removalIsNotUndone(Config) ->
    [Port, OtherPort, Gossip] = [epmesh_world:free_port() || _ <- [own, other, gossip]],
    Seed = ["--host-name", "near", "--gossip-port", str(Gossip)],
    Join = ["--host-name", "far", "--gossip-port", "0", "--join", "127.0.0.1:" ++ str(Gossip)],
    First = new_peer(Config, Port, Seed),
    Other = new_peer(Config, OtherPort, Join),
    A = start(Config, Port, a, epmdless_client, [epmesh_world:deadlines(#{joining => ?SHORT})]),
    Operator = start(Config, OtherPort, op, epmesh_epmd, []),
    epmesh_world:until(fun() ->
        {ok, Peers} = epmesh_world:call(A, {epmesh_session, request, [peers, ?HANG]}),
        [State || #{state := State} <- Peers] =:= [up, up]
    end),
    [ok = dist(A, add_node, [Node, "127.0.0.1", 8001]) || Node <- [x@db, y@db]],
    Both = [{"x", 8001}, {"y", 8001}],
    lists_ports(Operator, Both),
    ok = epmesh_world:kill(First),
    ok = mesh(Operator, remove_node, [x@db]),
    ok = epmesh_world:signal(Other, "STOP"),
    _ = new_peer(Config, Port, Seed),
    Log = fun() -> binary:match(epmesh_world:log(A), <<"y@db holds only">>) end,
    epmesh_world:until(fun() ->
        ?assertEqual(Both, ports(A)),
        Log() =/= nomatch
    end),
    ?assertEqual([], mesh(A, list_nodes, [])),
    ok = epmesh_world:signal(Other, "CONT"),
    lists_ports(A, [{"y", 8001}]),
    ?assertEqual([{"y", 8001}], ports(Operator)),
    logged_once(A, "x@db holds only on this node: the peer is new"),
    ?assertEqual([], epmesh_world:crashes(A)).

%% A peer with an empty data directory.
new_peer(Config, Port, Flags) ->
    Dir = filename:join(?config(dir, Config), str(erlang:unique_integer([positive]))),
    ok = file:make_dir(Dir),
    epmesh_world:peer(Dir, Port, Flags, []).

resolves_localhost(Node, Address) ->
    ok = epmesh_world:call(Node, {inet_db, set_lookup, [[file]]}),
    ok = epmesh_world:call(Node, {inet_db, del_host, [{127, 0, 0, 1}]}),
    ok = epmesh_world:call(Node, {inet_db, add_host, [Address, ["localhost"]]}),
    {ok, Address} = epmesh_world:call(Node, {inet, getaddr, ["localhost", inet]}),
    Address.

%% Waits until a node has heard of a name, and returns the address that the mesh has for it.
in_table(Node, Name) ->
    Entry = fun() -> epmesh_world:call(Node, {epmesh_names, info, [Name]}) end,
    epmesh_world:until(fun() -> is_map(Entry()) end),
    maps:get(address, Entry()).

endpoint(Node, Name) ->
    Ask = {epmdless_client, address_please, [Name, "localhost", inet]},
    {ok, Address, Port, _} = epmesh_world:call(Node, Ask),
    {Address, Port}.

hostThatOnlyTheNodeResolves_isSharedByAddress(Config) ->
    Port = epmesh_world:free_port(),
    _ = epmesh_world:peer(?config(dir, Config), Port),
    A = start(Config, Port, a, epmdless_client, []),
    ok = epmesh_world:call(A, {inet_db, set_lookup, [[file]]}),
    ok = epmesh_world:call(A, {inet_db, add_host, [{192, 0, 2, 7}, ["db.invalid"]]}),
    ok = dist(A, add_node, ['x@db.invalid', 8001]),
    epmesh_world:until(fun() ->
        [{At, P} || #{address := At, port := P} <- mesh(A, list_nodes, [])] =:=
            [{{192, 0, 2, 7}, 8001}]
    end).

otherEpmdModule_getsTheErrorsOfTheMesh(Config) ->
    A = start(Config, epmesh_world:free_port(), a, epmesh_epmd, []),
    ?assertEqual({error, no_peer}, dist(A, add_node, ['b@localhost', 8002])),
    ?assertEqual({error, no_peer}, dist(A, list_nodes, [])),
    ?assertEqual({error, no_peer}, dist(A, set_nodes, [[]])).

registered(Node) ->
    maps:get(registered, maps:get(registration, mesh(Node, info, []))).

reconnect(Proxy) ->
    ok = epmdless_proxy:open(Proxy).

disconnect(Proxy, Node) ->
    ok = epmdless_proxy:close(Proxy),
    epmesh_world:until(fun() -> maps:get(outage, mesh(Node, info, [])) =/= undefined end).

%% Waits for the clock to advance, because changes within the same millisecond have no order.
next_millisecond() ->
    Now = os:system_time(millisecond),
    epmesh_world:until(fun() -> os:system_time(millisecond) > Now end).

dist(Node, Function, Args) ->
    epmesh_world:call(Node, {epmdless_dist, Function, Args}).

mesh(Node, Function, Args) ->
    epmesh_world:call(Node, {epmesh, Function, Args}).

ports(Node) ->
    [{Name, Port} || {{Name, _}, {_, Port}} <- dist(Node, list_nodes, [])].

lists_ports(Node, Ports) ->
    epmesh_world:until(fun() -> ports(Node) =:= Ports orelse ports(Node) end).

%% The port that a node would dial for Name@localhost.
port(Node, Name) ->
    case epmesh_world:call(Node, {epmdless_client, address_please, [Name, "localhost", inet]}) of
        {ok, _, Port, _} -> Port;
        {ok, _} -> unknown
    end.

await_port(Node, Name, Port) ->
    epmesh_world:until(fun() -> port(Node, Name) =:= Port orelse port(Node, Name) end).

logged_once(Node, Text) ->
    Count = fun() -> length(binary:matches(epmesh_world:log(Node), list_to_binary(Text))) end,
    epmesh_world:until(fun() -> Count() > 0 orelse epmesh_world:log(Node) end),
    ok = epmesh_world:call(Node, {logger_std_h, filesync, [default]}),
    ?assertEqual(1, Count()).

address(Host) ->
    {ok, Address} = inet:parse_address(Host),
    lists:flatten(io_lib:format("~w", [Address])).

start(Config, Port, Name, Module, Env) ->
    start(Config, Port, Name, Module, Env, []).

start(Config, Port, Name, Module, Env, Args) ->
    Options = #{port => Port, flags => flags(Module), env => Env, args => Args},
    epmesh_world:node(?config(dir, Config), Name, Options).

flags(Module) ->
    [
        "-start_epmd", "false",
        "-epmd_module", atom_to_list(Module),
        "-setcookie", "epmesh",
        "-pa", epmesh_world:ebin(), filename:join(code:lib_dir(epmdless), "ebin")
    ].

str(Port) ->
    integer_to_list(Port).

ping(Node, Other) ->
    epmesh_world:call(Node, {net_adm, ping, [Other]}).

nodes_of(Node) ->
    lists:sort(epmesh_world:call(Node, {erlang, nodes, []})).

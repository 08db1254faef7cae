%% Tests EPMESH_PEER with several peers (the epmesh daemons), of which the first fails.
-module(epmesh_peer_list_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

all() ->
    [
        firstPeer_isDown_nodeUsesTheSecondAtOnce,
        firstPeer_isErlangsEpmd_nodeUsesTheSecondAtOnce,
        firstPeer_refusesTheNode_nodeSaysSoAndUsesTheSecond,
        firstPeer_hangs_nodeUsesTheSecond,
        firstPeer_hangs_lookupAsksTheSecondMeanwhile,
        firstPeer_isKilled_nodeMovesToTheSecond,
        firstPeer_cannotServe_vmThatIsNoNodeUsesTheSecond,
        firstPeer_isCutOff_nodeFindsTheSecondsNodesAndMovesOnce,
        firstPeer_isCutOff_autoConnectFindsTheCluster,
        firstPeer_isCutOff_vmThatIsNoNodeFindsTheSecondsNodes,
        secondPeer_hangs_isAwaitedOnceForAnUnknownName,
        secondPeer_isInTheSameMesh_isNotAskedForAnUnknownName,
        firstPeer_hangs_lookupAsksASecondThatWasLateBefore,
        session_isStillGreeting_movesWhenAsked,
        allPeers_areDown_nodeUsesTheFirstThatStarts,
        malformedList_isLoggedOnce
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    epmesh_world:suite_peer([], Config).

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

firstPeer_isDown_nodeUsesTheSecondAtOnce(Config) ->
    _ = uses_second_at_once(epmesh_world:free_port(), Config).

firstPeer_isErlangsEpmd_nodeUsesTheSecondAtOnce(Config) ->
    #{port := Port} = epmesh_world:c_epmd(epmesh_world:free_port()),
    _ = uses_second_at_once(Port, Config).

firstPeer_refusesTheNode_nodeSaysSoAndUsesTheSecond(Config) ->
    Text = <<"may not read the mesh">>,
    Node = uses_second_at_once(refusing(Text), Config),
    until(fun() -> logged(Node, Text) =:= 1 end).

firstPeer_hangs_nodeUsesTheSecond(Config) ->
    Silent = epmesh_world:listener(fun(_Socket) -> timer:sleep(?HANG) end),
    Node = start([Silent, ?config(port, Config)], #{welcome => 1000}, Config),
    until(fun() -> registered_at(Node) =:= ?config(port, Config) end).

%% The session waits for the first peer throughout, as that of a tool does for its only lookup.
firstPeer_hangs_lookupAsksTheSecondMeanwhile(Config) ->
    Second = ?config(port, Config),
    #{node := Other} = epmesh_world:node(?config(priv_dir, Config), unique(), #{port => Second}),
    Silent = epmesh_world:listener(fun(_Socket) -> timer:sleep(?HANG) end),
    Node = start([Silent, Second], #{boot => ?SHORT, ask => ?SHORT}, Config),
    ?assertEqual(pong, call(Node, {net_adm, ping, [Other]})).

firstPeer_isKilled_nodeMovesToTheSecond(Config) ->
    First = epmesh_world:free_port(),
    Peer = epmesh_world:peer(?config(priv_dir, Config), First),
    Node = start([First, ?config(port, Config)], #{}, Config),
    ?assertEqual(First, registered_at(Node)),
    epmesh_world:kill(Peer),
    until(fun() -> registered_at(Node) =:= ?config(port, Config) end),
    ?assertEqual([], epmesh_world:crashes(Node)).

firstPeer_cannotServe_vmThatIsNoNodeUsesTheSecond(Config) ->
    Second = ?config(port, Config),
    #{node := Other} = node_at(Second, Config),
    #{port := Epmd} = epmesh_world:c_epmd(epmesh_world:free_port()),
    Vm = start_vm([silent(), Epmd, refusing(<<"no">>), Second], #{welcome => 1000}, Config),
    ?assertMatch({ok, _}, call(Vm, {epmesh, lookup, [Other]})),
    ?assertEqual(ok, call(Vm, {epmesh, add_node, [by_vm@localhost, 8003]})),
    Refused = start_vm([refusing(<<"no">>), epmesh_world:free_port()], #{}, Config),
    ?assertEqual({error, {not_allowed, <<"no">>}}, call(Refused, {epmesh, names, []})).

firstPeer_isCutOff_nodeFindsTheSecondsNodesAndMovesOnce(Config) ->
    [First, Second] = Ports = [cut_off_peer(Config), ?config(port, Config)],
    [#{node := Near}, #{node := Far}] = [node_at(Port, Config) || Port <- Ports],
    Node = start_with(variable(Ports), #{args => ["-connect_all", "false"]}, Config),
    ?assertEqual({error, not_found}, call(Node, {epmesh, lookup, [absent@localhost]})),
    ?assertEqual(First, registered_at(Node)),
    ?assertEqual(pong, call(Node, {net_adm, ping, [Far]})),
    until(fun() -> registered_at(Node) =:= Second end),
    %% The node is connected now, so it stays, and still finds the nodes of the first peer.
    ?assertEqual(pong, call(Node, {net_adm, ping, [Near]})),
    ?assertEqual(Second, registered_at(Node)),
    ?assertEqual([], epmesh_world:crashes(Node)).

firstPeer_isCutOff_autoConnectFindsTheCluster(Config) ->
    Second = ?config(port, Config),
    #{node := Other} = node_at(Second, Config),
    Options = #{env => [{"EPMESH_AUTO_CONNECT", atom_to_list(Other)}]},
    Node = start_with(variable([cut_off_peer(Config), Second]), Options, Config),
    ?assertEqual([Other], call(Node, {erlang, nodes, []})).

firstPeer_isCutOff_vmThatIsNoNodeFindsTheSecondsNodes(Config) ->
    Second = ?config(port, Config),
    #{node := Other} = node_at(Second, Config),
    Vm = start_vm([cut_off_peer(Config), Second], #{}, Config),
    ?assertMatch({ok, _}, call(Vm, {epmesh, lookup, [Other]})).

%% The second lookup would wait for longer than the test does.
secondPeer_hangs_isAwaitedOnceForAnUnknownName(Config) ->
    Node = start([?config(port, Config), silent()], #{other_peers => ?SHORT}, Config),
    Lookup = {epmesh, lookup, [absent@localhost]},
    ?assertEqual({error, not_found}, call(Node, Lookup)),
    ok = epmesh_world:set_timeouts(Node, #{other_peers => 2 * ?HANG}),
    ?assertEqual({error, not_found}, call(Node, Lookup)).

%% The list has a hanging listener in place of the second peer, so asking it would outlast the test.
secondPeer_isInTheSameMesh_isNotAskedForAnUnknownName(Config) ->
    [First, Gossip] = [epmesh_world:free_port() || _ <- [1, 2]],
    Start = fun(Port, Flags) ->
        Own = ["--gossip-address", "127.0.0.1" | Flags],
        epmesh_world:peer(?config(priv_dir, Config), Port, Own, [])
    end,
    _ = Start(First, ["--gossip-port", integer_to_list(Gossip)]),
    Join = ["--gossip-port", "0", "--join", "127.0.0.1:" ++ integer_to_list(Gossip)],
    _ = Start(epmesh_world:free_port(), Join),
    Node = start([First, silent()], #{other_peers => 2 * ?HANG}, Config),
    Peers = fun() -> element(2, call(Node, {epmesh_session, request, [peers, ?HANG]})) end,
    until(fun() -> length([It || #{state := up} = It <- Peers()]) =:= 2 end),
    ?assertEqual({error, not_found}, call(Node, {epmesh, lookup, [absent@localhost]})).

firstPeer_hangs_lookupAsksASecondThatWasLateBefore(Config) ->
    Second = ?config(port, Config),
    #{node := Other} = node_at(Second, Config),
    Node = start([silent(), Second], #{boot => ?SHORT, ask => ?SHORT}, Config),
    ok = call(Node, {epmesh_shared_state, set_timed_out, [{[{127, 0, 0, 1}], Second}, true]}),
    Lookup = {epmesh_directory, ask, [atom_to_binary(Other), ?SHORT]},
    ?assertMatch({ok, {_, _, _}}, call(Node, Lookup)).

session_isStillGreeting_movesWhenAsked(Config) ->
    Second = ?config(port, Config),
    Node = start([silent(), Second], #{boot => ?SHORT, welcome => 2 * ?HANG}, Config),
    ok = call(Node, {epmesh_session, move_to, [{[{127, 0, 0, 1}], Second}]}),
    until(fun() -> registered_at(Node) =:= Second end).

allPeers_areDown_nodeUsesTheFirstThatStarts(Config) ->
    [_, Second, _] = Ports = [epmesh_world:free_port() || _ <- [1, 2, 3]],
    Node = start(Ports, #{}, Config),
    ?assertEqual(none, registered_at(Node)),
    _ = epmesh_world:peer(?config(priv_dir, Config), Second),
    until(fun() -> registered_at(Node) =:= Second end).

malformedList_isLoggedOnce(Config) ->
    Node = start_with("10.0.0.1;10.0.0.2:port", #{}, Config),
    Line = <<"EPMESH_PEER=10.0.0.1;10.0.0.2:port is not valid (expected: HOST[:PORT], or a list">>,
    until(fun() -> logged(Node, Line) =:= 1 end).

%% Nothing here waits, so a node must have found the second peer by the end of its boot.
uses_second_at_once(First, Config) ->
    Second = ?config(port, Config),
    #{node := Other} = epmesh_world:node(?config(priv_dir, Config), unique(), #{port => Second}),
    Node = start([First, Second], #{}, Config),
    ?assertEqual(Second, registered_at(Node)),
    ?assertEqual(pong, call(Node, {net_adm, ping, [Other]})),
    %% A write opens a connection of its own, which must go to the same peer.
    ?assertEqual(ok, call(Node, {epmesh, add_node, [mapped@localhost, 8002]})),
    Node.

start(Ports, Deadlines, Config) ->
    start_with(variable(Ports), #{deadlines => Deadlines}, Config).

start_with(Variable, Options, Config) ->
    start_as(unique(), Variable, Options, Config).

start_vm(Ports, Deadlines, Config) ->
    start_as(undefined, variable(Ports), #{deadlines => Deadlines}, Config).

start_as(Name, Variable, Options, Config) ->
    Env = [{"EPMESH_PEER", Variable} | maps:get(env, Options, [])],
    All = Options#{port => epmesh_world:free_port(), env => Env},
    epmesh_world:node(?config(priv_dir, Config), Name, All).

variable(Ports) ->
    lists:append(lists:join(",", ["127.0.0.1:" ++ integer_to_list(Port) || Port <- Ports])).

node_at(Port, Config) ->
    epmesh_world:node(?config(priv_dir, Config), unique(), #{port => Port}).

%% Starts a peer that reaches no other, and returns its port.
cut_off_peer(Config) ->
    maps:get(port, epmesh_world:peer(?config(priv_dir, Config), epmesh_world:free_port())).

silent() ->
    epmesh_world:listener(fun(_Socket) -> timer:sleep(3 * ?HANG) end).

refusing(Text) ->
    NotAllowed = <<255, 0:32, 4:16, 1, (byte_size(Text)):16, Text/binary>>,
    epmesh_world:listener(fun(Socket) ->
        {ok, _Hello} = gen_tcp:recv(Socket, 0),
        ok = gen_tcp:send(Socket, <<(byte_size(NotAllowed)):32, NotAllowed/binary>>)
    end).

unique() ->
    list_to_atom("n" ++ integer_to_list(erlang:unique_integer([positive]))).

registered_at(Node) ->
    case call(Node, {epmesh, info, []}) of
        #{asks := {_, Port}, registration := #{registered := mesh}} -> Port;
        _ -> none
    end.

logged(Node, Text) ->
    length(binary:matches(epmesh_world:synced_log(Node), Text)).

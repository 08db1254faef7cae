%% A host that shuts down signals its peer (the epmesh daemon) and its nodes at the same time. If
%% the peer just exited, nodes on other hosts would wait for its return until their tick timeout. In
%% these tests that timeout is longer than any wait, so they would fail.
-module(epmesh_shutdown_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

-import(epmesh_world, [call/2, until/1]).

all() ->
    [
        node_stopsWithItsPeer_isRelayedUntilItExits,
        node_stopsTooSlowly_countsAsEnded,
        node_drainsInItsOwnSignalHandler_countsAsStopping,
        stop_afterTheOtherPeerHasLeft_awaitsNoRestart,
        stop_afterItsOwnPeerHasLeft_awaitsNoRestart,
        stop_whileAPeerRestartsWithLeaveOnStop_deliversAll
    ].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_suite(Config) ->
    Gossip = integer_to_list(epmesh_world:free_port()),
    {Keeper, Peer} = epmesh_world:keep(fun() -> peer(["--gossip-port", Gossip], [], Config) end),
    [{keeper, Keeper}, {other, Peer}, {seed, "127.0.0.1:" ++ Gossip} | Config].

end_per_suite(Config) ->
    epmesh_world:release(?config(keeper, Config)).

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

node_stopsWithItsPeer_isRelayedUntilItExits(Config) ->
    shut_down(?HANG, start_application, Config, fun(Peer, Observer, Stopping) ->
        _ = epmesh_world:output_until(Peer, "waiting for nodes that stop too"),
        ?assertEqual(pong, call(Observer, {net_adm, ping, [Stopping]})),
        go = call(Observer, {erlang, send, [{?MODULE, Stopping}, go]})
    end).

node_stopsTooSlowly_countsAsEnded(Config) ->
    shut_down(?SHORT, start_application, Config, fun(_Peer, _Observer, _Stopping) -> ok end).

node_drainsInItsOwnSignalHandler_countsAsStopping(Config) ->
    shut_down(?SHORT, trap_sigterm, Config, fun(_Peer, _Observer, _Stopping) -> ok end).

stop_afterTheOtherPeerHasLeft_awaitsNoRestart(Config) ->
    stop_after_leave(fun(Staying, Leaving) -> {Staying, Leaving} end, Config).

stop_afterItsOwnPeerHasLeft_awaitsNoRestart(Config) ->
    stop_after_leave(fun(Staying, Leaving) -> {Leaving, Staying} end, Config).

stop_whileAPeerRestartsWithLeaveOnStop_deliversAll(Config) ->
    Flags = ["--gossip-port", "0", "--join", ?config(seed, Config), "--leave-on-stop"],
    #{port := Port} = Peer = peer(Flags, [], Config),
    Sender = node(?config(other, Config), Config),
    #{node := Name} = Receiver = node(Peer, Config),
    connect(Sender, Name),
    true = call(Receiver, {epmesh_traffic, sink, []}),
    ok = epmesh_world:signal(Peer, "TERM"),
    ok = epmesh_world:gone(Peer),
    ok = epmesh_world:set_timeouts(Sender, #{flush_stuck => ?SHORT}),
    ok = call(Sender, {epmesh_traffic, send, [Name, 1]}),
    unlink(maps:get(control, Sender)),
    ok = peer:cast(maps:get(control, Sender), init, stop, []),
    %% Outlast flush_stuck, after which the node looks at the state of the peer.
    timer:sleep(2000),
    _ = peer(Port, Flags, [], Config),
    until(fun() -> call(Receiver, {epmesh_traffic, count, []}) =:= 1 end).

%% A node stops with a message that it cannot deliver. It would wait for a restart of the peer for
%% longer than the test waits for the node.
stop_after_leave(Roles, Config) ->
    Peer = peer(["--gossip-port", "0", "--join", ?config(seed, Config)], [], Config),
    {Sender, #{node := Receiver}} = Roles(node(?config(other, Config), Config), node(Peer, Config)),
    connect(Sender, Receiver),
    ?assertMatch(#{streams := 1}, call(Sender, {epmesh, info, []})),
    Leave = ["leave", "--epmd-port", integer_to_list(maps:get(port, Peer))],
    {0, _} = epmesh_project:run(filename:join(epmesh_tree:root(), "bin/epmesh"), Leave, ".", []),
    ok = epmesh_world:gone(Peer),
    Timeouts = #{flush_stuck => ?SHORT, flush_left => ?SHORT, flush => 2 * ?HANG},
    ok = epmesh_world:set_timeouts(Sender, Timeouts),
    last = call(Sender, {erlang, send, [{sink, Receiver}, last]}),
    unlink(maps:get(control, Sender)),
    ok = peer:cast(maps:get(control, Sender), init, stop, []),
    ok = epmesh_world:gone(Sender).

%% Stops a peer and one of its two nodes. The other node must neither delay the peer's exit nor lose
%% its connection.
shut_down(StayMs, Delay, Config, Meanwhile) ->
    Options = ["EPMESH_JAVA_OPTIONS=", os:getenv("EPMESH_JAVA_OPTIONS"), ",stay=", StayMs],
    Join = ["--gossip-port", "0", "--join", ?config(seed, Config)],
    Peer = peer(Join, ["env", lists:concat(Options)], Config),
    [Observer, #{node := Name} = Stopping, #{node := Running}] =
        [node(Its, Config) || Its <- [?config(other, Config), Peer, Peer]],
    [connect(Observer, Node) || Node <- [Name, Running]],
    ?assertMatch(#{streams := 2}, call(Observer, {epmesh, info, []})),
    ok = call(Stopping, {epmesh_stopping, Delay, [{epmesh_stopping, hold, [?MODULE]}]}),
    unlink(maps:get(control, Stopping)),
    ok = epmesh_world:signal(Stopping, "TERM"),
    until(fun() -> is_pid(call(Stopping, {erlang, whereis, [?MODULE]})) end),
    ok = epmesh_world:signal(Peer, "TERM"),
    Meanwhile(Peer, Observer, Name),
    ok = epmesh_world:gone(Peer),
    until(fun() -> call(Observer, {erlang, nodes, []}) =:= [Running] end).

peer(Flags, By, Config) ->
    peer(epmesh_world:free_port(), Flags, By, Config).

peer(Port, Flags, By, Config) ->
    Relay = ["--relay", "module", "--relay-port", "0", "--gossip-address", "127.0.0.1"],
    All = ["--host-name", host(Port) | Relay ++ Flags],
    epmesh_world:peer(?config(priv_dir, Config), Port, All, By).

node(#{port := Port}, Config) ->
    Name = list_to_atom("n" ++ integer_to_list(erlang:unique_integer([positive]))),
    Options = #{port => Port, host => host(Port), args => ["-connect_all", "false"]},
    epmesh_world:node(?config(priv_dir, Config), Name, Options).

host(Port) -> "h" ++ integer_to_list(Port).

connect(From, To) ->
    ok = epmesh_world:await_full_name(From, To),
    ?assertEqual(pong, call(From, {net_adm, ping, [To]})).

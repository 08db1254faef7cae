%% Tests the API for cuts, delays and partitions, with real peers and ordinary nodes.
-module(epmesh_rules_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

all() ->
    [
        cutFromAllOthers_keepsConnectionsWithinTheSide,
        ruleForCaller_endsWhenCallerExits,
        rule_reachesOtherRelays,
        rules_combine_andEndIndependently,
        bandwidthLimit_makesTheDistributionPortBusy
    ].

groups() ->
    [{timing, [], [rule_isInForceOnOtherRelays, steadySender_isBusyOnlyUnderALimit]}].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

cutFromAllOthers_keepsConnectionsWithinTheSide(Config) ->
    Peer = peer(Config, epmesh_world:free_port(), ["--gossip-port", "0"]),
    [A, _, _] = [vm(Peer, Name) || Name <- [a, b, c]],
    Side = [a@localhost, b@localhost],
    Cut = fun(Nodes) -> {ok, _} = call(A, cut_cables, [Nodes, "*", [{treatment, reset}]]) end,
    Pings = fun() -> [ping(A, Node) || Node <- [b@localhost, c@localhost]] end,
    Cut(Side),
    ?assertEqual([pong, pang], Pings()),
    _ = vm(Peer, later),
    ?assertEqual(pang, ping(A, later@localhost)),
    lists:foreach(Cut, Side),
    ?assertEqual([pang, pang], Pings()),
    ok = call(A, fix_cables, ["*", a@localhost]),
    ?assertEqual([pang, pang], Pings()),
    ok = call(A, fix_cables, ["*", b@localhost]),
    ?assertEqual([pong, pang], Pings()),
    ok = call(A, fix_cables, [Side, "*"]),
    ?assertEqual([pong, pong], Pings()),
    ?assertMatch({error, {bad_argument, _}}, call(A, cut_cables, ["*", "*"])).

ruleForCaller_endsWhenCallerExits(Config) ->
    Port = epmesh_world:free_port(),
    Peer = peer(Config, Port, ["--gossip-port", "0"]),
    [Vm, Doomed] = [vm(Peer, Name) || Name <- [tester, doomed]],
    [hold(Vm, Name) || Name <- [ends, replaced, stays]],
    hold(Doomed, dies),
    {ok, _} = call(Vm, cut_cables, ["replaced@*", "*"]),
    await_cuts(Vm, ["dies@*", "ends@*", "replaced@*", "stays@*"]),
    [peer:send(Vm, Name, stop) || Name <- [replaced, ends]],
    unlink(Doomed),
    Pid = list_to_integer(peer:call(Doomed, os, getpid, [], ?HANG)),
    epmesh_world:signal(#{pid => Pid}, "KILL"),
    await_cuts(Vm, ["replaced@*", "stays@*"]),
    epmesh_world:kill(Peer),
    _ = peer(Config, Port, ["--gossip-port", "0"]),
    await_cuts(Vm, ["replaced@*"]).

rule_reachesOtherRelays(Config) ->
    {Vm, A} = far_cable(Config),
    {ok, _} = call(Vm, cut_cables, ["a@*", "*", #{treatment => reset}]),
    epmesh_world:until(fun() -> ping(A, b@localhost) =:= pang end),
    ok = call(Vm, fix_cables, []),
    epmesh_world:until(fun() -> ping(A, b@localhost) =:= pong end).

%% This needs real time, because a peer waits only 1.4 s for the other relays to confirm a rule.
rule_isInForceOnOtherRelays(Config) ->
    {Vm, A} = far_cable(Config),
    Round = fun(_) ->
        ?assertEqual({ok, []}, call(Vm, cut_cables, ["a@*", "*", #{treatment => reset}])),
        ?assertEqual(pang, ping(A, b@localhost)),
        ok = call(Vm, fix_cables, []),
        ?assertEqual(pong, ping(A, b@localhost))
    end,
    lists:foreach(Round, lists:seq(1, 20)).

%% Starts two peers. Returns a node on one, and the node a on the other, where a is connected to b.
far_cable(Config) ->
    Gossip = integer_to_list(epmesh_world:free_port()),
    Far = peer(Config, epmesh_world:free_port(), ["--gossip-port", Gossip]),
    Join = ["--gossip-port", "0", "--host-name", "near", "--join", "127.0.0.1:" ++ Gossip],
    Vm = vm(peer(Config, epmesh_world:free_port(), Join), tester),
    [A, _] = [vm(Far, Name) || Name <- [a, b]],
    pong = ping(A, b@localhost),
    epmesh_world:until(fun() -> lists:keymember(cable, 1, call(Vm, cables, [])) end),
    {Vm, A}.

%% The scenarios share a peer. Each runs in one process on node a, so that its rules with `for =>
%% caller` last for the whole scenario.
rules_combine_andEndIndependently(Config) ->
    Peer = peer(Config, epmesh_world:free_port(), ["--gossip-port", "0"]),
    [A, _, _] = [vm(Peer, Name) || Name <- [a, b, c]],
    Nodes = [a@localhost, b@localhost, c@localhost],
    [
        ok = peer:call(A, ?MODULE, Scene, Nodes, ?HANG)
     || Scene <- [partitions, both_directions, cut_under_delay, computed_sides, short_cut]
    ].

partitions(A, B, C) ->
    Options = #{treatment => reset, for => caller},
    Pings = fun() -> [net_adm:ping(Node) || Node <- [B, C]] end,
    [pong, pong] = Pings(),
    ?assertEqual({ok, []}, epmesh:partition([[A, B], [B, C]], Options)),
    ?assertEqual([pong, pang], Pings()),
    {ok, _} = epmesh:partition([B, [C, A]], Options),
    ?assertEqual({[pang, pong], 1}, {Pings(), sockets()}),
    %% This replaces only part of the previous partition, whose socket must therefore stay open.
    {ok, _} = epmesh:partition([B, C], Options),
    ?assertEqual({[pang, pong], 2}, {Pings(), sockets()}),
    ?assertEqual({ok, none, []}, epmesh:partition([[A, B, C]], [with_id])),
    ?assertEqual({[pong, pong], 0}, {Pings(), sockets()}),
    epmesh:fix_rule(none).

both_directions(A, B, _C) ->
    Options = [with_id, {for, caller}],
    {ok, Replaced, _} = epmesh:cut_cables(A, B, [one_way | Options]),
    {ok, There, _} = epmesh:cut_cables(A, B, [one_way | Options]),
    {ok, Back, _} = epmesh:cut_cables(B, A, [one_way | Options]),
    {ok, Delay, _} = epmesh:slow_cables(A, B, [{latency, 1} | Options]),
    ?assertEqual({lists:sort([There, Back, Delay]), 3}, {ids(), sockets()}),
    [ok = epmesh:fix_rule(Id) || Id <- [Replaced, Back]],
    ?assertEqual({lists:sort([There, Delay]), 2}, {ids(), sockets()}),
    ok = epmesh:fix_cables(B, A),
    ?assertEqual({[], 0}, {ids(), sockets()}).

cut_under_delay(A, B, _C) ->
    {ok, _} = epmesh:cut_cables(A, B, #{treatment => reset}),
    {ok, Delay, _} = epmesh:slow_cables("*", #{latency => 1, with_id => true}),
    ?assertEqual(pang, net_adm:ping(B)),
    Forward = fun(#{msg := Message}, Test) -> Test ! {logged, Message}, stop end,
    ok = logger:add_primary_filter(test, {Forward, self()}),
    ok = epmesh:fix_cables(A, B),
    receive
        {logged, {"epmesh: wider" ++ _, Rules}} ->
            ?assertNotEqual(nomatch, string:find(Rules, Delay))
    after 0 -> error(nothing_logged)
    end,
    ?assertEqual({pong, [Delay]}, {net_adm:ping(B), ids()}),
    epmesh:fix_rule(Delay).

computed_sides(A, B, C) ->
    All = [A, B, C],
    Pings = fun() -> [net_adm:ping(Node) || Node <- [B, C]] end,
    {ok, _} = epmesh:cut_cables(B, All, #{treatment => reset}),
    ?assertEqual([pang, pong], Pings()),
    [ok = epmesh:fix_cables(B, Node) || Node <- All],
    ?assertEqual({[pong, pong], []}, {Pings(), ids()}),
    {ok, _} = epmesh:partition([[A, B], [], [C]], #{treatment => reset}),
    ?assertEqual([pong, pang], Pings()),
    ?assertEqual({ok, []}, epmesh:partition([All, []])),
    ?assertEqual({[pong, pong], []}, {Pings(), ids()}),
    [?assertMatch({error, {bad_argument, _}}, epmesh:cut_cables(A, It)) || It <- [[], [A]]],
    ok.

short_cut(A, B, _C) ->
    ?assertMatch({error, {bad_argument, _}}, epmesh:cut_cables(A, B, #{for => 99})),
    {ok, _} = epmesh:cut_cables(A, B, #{for => 100}),
    ?assertEqual(pong, net_adm:ping(B)).

bandwidthLimit_makesTheDistributionPortBusy(Config) ->
    with_steady_sender(0, Config).

%% This needs real time, because a pause of the peer would also make the port busy.
steadySender_isBusyOnlyUnderALimit(Config) ->
    with_steady_sender(5000, Config).

with_steady_sender(UnlimitedMs, Config) ->
    Peer = peer(Config, epmesh_world:free_port(), ["--gossip-port", "0"]),
    [A, _] = [vm(Peer, Name) || Name <- [a, b]],
    ok = peer:call(A, ?MODULE, busy_port, [a@localhost, b@localhost, UnlimitedMs], ?HANG).

busy_port(A, B, UnlimitedMs) ->
    true = erpc:call(B, epmesh_traffic, sink, []),
    _ = erlang:system_monitor(self(), [busy_dist_port]),
    {Sender, Monitor} = spawn_monitor(fun() -> send_steadily(B, 0) end),
    receive
        {monitor, Sender, busy_dist_port, _} when UnlimitedMs > 0 -> error(busy_without_a_limit)
    after UnlimitedMs -> ok
    end,
    {ok, []} = epmesh:slow_cables(A, B, #{bandwidth => 10000}),
    ?assertMatch(
        [{cut, #{bandwidth_low_to_high := 10000}}, {cable, #{bandwidth_to_source := 10000}}],
        epmesh:cables()
    ),
    receive
        {monitor, Sender, busy_dist_port, _} -> Sender ! stop
    end,
    ok = epmesh:fix_cables(A, B),
    receive
        {'DOWN', Monitor, _, _, {Sent, Received}} -> ?assertEqual(Sent, Received)
    end.

%% Sends about 5 MB/s, and exits with the numbers of sent and received messages.
send_steadily(Node, Sent) ->
    receive
        stop -> exit({Sent, erpc:call(Node, epmesh_traffic, count, [])})
    after 10 ->
        ok = epmesh_traffic:send(Node, 5),
        send_steadily(Node, Sent + 5)
    end.

ids() -> lists:usort([Id || {cut, #{rule := Id}} <- epmesh:cables()]).

sockets() ->
    length([It || It <- erlang:ports(), erlang:port_info(It, connected) =:= {connected, self()}]).

hold(Vm, Name) ->
    {ok, _} = peer:call(Vm, proc_lib, start, [?MODULE, holder, [Name]], ?HANG).

holder(Name) ->
    register(Name, self()),
    proc_lib:init_ack(epmesh:cut_cables(atom_to_list(Name) ++ "@*", "*", #{for => caller})),
    receive
        stop -> ok
    end.

await_cuts(Vm, Sides) ->
    epmesh_world:until(fun() ->
        Sides =:= [binary_to_list(High) || {cut, #{high := High}} <- call(Vm, cables, [])]
    end).

peer(Config, Port, Flags) ->
    Relay = ["--relay", "all", "--relay-port", "0", "--gossip-address", "127.0.0.1"],
    epmesh_world:peer(?config(priv_dir, Config), Port, Relay ++ Flags, []).

vm(#{port := Port}, Name) ->
    Flags = "+S 1:1 -start_epmd false -setcookie rules -connect_all false -pa",
    Paths = [filename:dirname(code:which(Module)) || Module <- [epmesh, ?MODULE]],
    {ok, Vm, Full} = peer:start_link(#{
        name => Name,
        host => "localhost",
        connection => standard_io,
        wait_boot => ?HANG,
        args => string:lexemes(Flags, " ") ++ Paths,
        env => [{"ERL_EPMD_PORT", integer_to_list(Port)}]
    }),
    ok = epmesh_world:await_full_name(#{control => Vm}, Full),
    Vm.

call(Vm, Function, Arguments) -> peer:call(Vm, epmesh, Function, Arguments, ?HANG).

ping(Vm, Node) -> peer:call(Vm, net_adm, ping, [Node], ?HANG).

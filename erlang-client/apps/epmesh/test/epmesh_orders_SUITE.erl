%% Orders for cables as tests give them, with real peers and ordinary nodes.
-module(epmesh_orders_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").

-compile([export_all, nowarn_export_all]).

all() ->
    [allOthers_leavesTheSideConnected, forCaller_endsWithItsHolder, order_isInForceOnOtherRelays].

init_per_testcase(_Case, Config) ->
    ct:timetrap({seconds, 150}),
    Config.

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

allOthers_leavesTheSideConnected(Config) ->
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
    ?assertEqual([pang, pong], Pings()),
    ?assertMatch({error, {bad_argument, _}}, call(A, cut_cables, ["*", "*"])).

forCaller_endsWithItsHolder(Config) ->
    Port = epmesh_world:free_port(),
    Peer = peer(Config, Port, ["--gossip-port", "0"]),
    [Vm, Doomed] = [vm(Peer, Name) || Name <- [tester, doomed]],
    [hold(Vm, Name) || Name <- [ends, replaced, stays]],
    hold(Doomed, dies),
    {ok, _} = call(Vm, cut_cables, ["replaced@*", "*"]),
    await_cuts(Vm, ["dies@*", "ends@*", "replaced@*", "stays@*"]),
    [peer:send(Vm, Name, stop) || Name <- [replaced, ends]],
    unlink(Doomed),
    epmesh_world:signal(#{pid => list_to_integer(peer:call(Doomed, os, getpid, []))}, "KILL"),
    await_cuts(Vm, ["replaced@*", "stays@*"]),
    epmesh_world:kill(Peer),
    _ = peer(Config, Port, ["--gossip-port", "0"]),
    await_cuts(Vm, ["replaced@*"]).

order_isInForceOnOtherRelays(Config) ->
    Gossip = integer_to_list(epmesh_world:free_port()),
    Far = peer(Config, epmesh_world:free_port(), ["--gossip-port", Gossip]),
    Join = ["--gossip-port", "0", "--host-name", "near", "--join", "127.0.0.1:" ++ Gossip],
    Vm = vm(peer(Config, epmesh_world:free_port(), Join), tester),
    [A, _] = [vm(Far, Name) || Name <- [a, b]],
    pong = ping(A, b@localhost),
    epmesh_world:until(fun() -> lists:keymember(cable, 1, call(Vm, cables, [])) end),
    Round = fun(_) ->
        ?assertEqual({ok, []}, call(Vm, cut_cables, ["a@*", "*", #{treatment => reset}])),
        ?assertEqual(pang, ping(A, b@localhost)),
        ok = call(Vm, fix_cables, []),
        ?assertEqual(pong, ping(A, b@localhost))
    end,
    lists:foreach(Round, lists:seq(1, 20)).

hold(Vm, Name) ->
    {ok, _} = peer:call(Vm, proc_lib, start, [?MODULE, holder, [Name]], 20000).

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
    Flags = "+S 1:1 -start_epmd false -setcookie orders -connect_all false -pa",
    Paths = [filename:dirname(code:which(Module)) || Module <- [epmesh, ?MODULE]],
    {ok, Vm, _} = peer:start_link(#{
        name => Name,
        host => "localhost",
        connection => standard_io,
        args => string:lexemes(Flags, " ") ++ Paths,
        env => [{"ERL_EPMD_PORT", integer_to_list(Port)}]
    }),
    Vm.

call(Vm, Function, Arguments) -> peer:call(Vm, epmesh, Function, Arguments, 20000).

ping(Vm, Node) -> peer:call(Vm, net_adm, ping, [Node], 20000).

%% Tests epmdpxy's main use: partitioning unmodified nodes on one host by name, and rejoining them.
-module(epmdpxy_SUITE).

-include_lib("common_test/include/ct.hrl").
-include_lib("stdlib/include/assert.hrl").
-include("../../epmesh/test/epmesh_test.hrl").

-compile([export_all, nowarn_export_all]).

all() ->
    [{group, cuts}, start_findsTheProxy_andMakesANode, cut_invalidSides_isRefused].

%% The group `timing` runs with short, real timeouts: Erlang itself closes the connections that are
%% cut, and the other connections must not time out. Each case has its own peer.
groups() ->
    Cuts = [
        cut_twoGroups_areIsolatedUntilFixed,
        cutBeforeAnyConnection_keepsThemApart,
        oneWayCut_closesConnection_andBlocksNewOnes
    ],
    [{cuts, [parallel], Cuts}, {timing, [], Cuts}].

suite() ->
    [{timetrap, {seconds, ?CASE_SECONDS}}].

init_per_testcase(Case, Config) ->
    Dir = epmesh_world:case_dir(Case, Config),
    Port = epmesh_world:free_port(),
    Flags = ["--gossip-port", "0", "--relay", "all", "--relay-port", "0"],
    _ = epmesh_world:peer(Dir, Port, Flags, []),
    [{dir, Dir}, {port, Port} | Config].

end_per_testcase(_Case, _Config) ->
    epmesh_world:stop_all().

cut_twoGroups_areIsolatedUntilFixed(Config) ->
    Nodes = [N1, N2, N3, N4, N5] = [stock(Config, N) || N <- [node1, node2, node3, node4, node5]],
    Operator = operator(Config, Nodes),
    [?assertEqual(pong, ping(N1, full(N))) || N <- [N2, N3, N4, N5]],
    epmesh_world:until(fun() -> meshed(Nodes) end),
    Cables = order(Operator, status, []),
    ?assertEqual(10, length(Cables)),
    [?assertMatch({_, _, {open, open}}, Cable) || Cable <- Cables],

    Islands = [[node1, node2], [node3, node4, node5]],
    ?assertEqual(ok, order(Operator, cut_cables, Islands)),
    [time_out(Config, [{A, B}, {B, A}]) || A <- [N1, N2], B <- [N3, N4, N5]],
    epmesh_world:until(fun() -> apart([[N1, N2], [N3, N4, N5]]) end),
    assert_unreachable(Config, N1, N3),
    assert_unreachable(Config, N5, N2),
    ?assertEqual(pong, ping(N4, full(N5))),
    ?assertEqual(true, apart([[N1, N2], [N3, N4, N5]])),

    ?assertEqual(ok, order(Operator, fix_cables, Islands)),
    epmesh_world:until(fun() -> ping(N1, full(N3)) =:= pong end),
    epmesh_world:until(fun() -> meshed(Nodes) end),
    ?assertEqual([], lists:flatmap(fun epmesh_world:crashes/1, Nodes)).

cutBeforeAnyConnection_keepsThemApart(Config) ->
    Nodes = [N1, N2] = [stock(Config, N) || N <- [node1, node2]],
    Operator = operator(Config, Nodes),
    ?assertMatch(
        {ok, [{no_cable, <<"node1@localhost">>, <<"node2@localhost">>}]},
        epmesh_world:call(
            Operator, {epmesh, cut_cables, [['node1@localhost'], ['node2@localhost']]}
        )
    ),
    assert_unreachable(Config, N1, N2),
    ?assertEqual(ok, order(Operator, fix_cables, [[node1], [node2]])),
    epmesh_world:until(fun() -> ping(N1, full(N2)) =:= pong end),
    ?assertEqual(true, meshed(Nodes)).

%% Users' test suites call epmdpxy:start in a VM that is not yet a node.
start_findsTheProxy_andMakesANode(Config) ->
    _ = stock(Config, node1),
    Port = ?config(port, Config),
    Nobody = epmesh_world:free_port(),
    Vm = vm(Config),
    ?assertEqual({ok, []}, order(Vm, start, [])),
    ?assertEqual({ok, []}, order(Vm, start, [Port])),
    ?assertEqual({error, {bad_port, 0}}, order(Vm, start, [0])),
    ?assertEqual(ok, order(Vm, start, [tester, Port])),
    ?assertEqual(pong, ping(Vm, 'node1@localhost')),
    ?assertMatch([{_, <<"node1@localhost">>, _}], order(Vm, status, [])),

    Other = vm(Config),
    ?assertEqual({error, no_peer}, order(Other, start, [other, Nobody])),
    ?assertEqual(nonode@nohost, epmesh_world:call(Other, {erlang, node, []})).

vm(Config) ->
    epmesh_world:node(?config(dir, Config), undefined, #{
        port => ?config(port, Config),
        flags => ["-start_epmd", "false", "-setcookie", "epmesh", "-pa", epmesh_world:ebin()],
        args => ["-pa", filename:join(code:lib_dir(epmdless), "ebin")]
    }).

%% The receiver hears nothing and times out. Its close reaches the sender, as only one direction is
%% stalled. No connection can begin, since a handshake needs both.
oneWayCut_closesConnection_andBlocksNewOnes(Config) ->
    Nodes = [N1, N2] = [stock(Config, N) || N <- [node1, node2]],
    Operator = operator(Config, Nodes),
    ?assertEqual(pong, ping(N1, full(N2))),
    ?assertEqual(
        {ok, []},
        epmesh_world:call(
            Operator,
            {epmesh, cut_cables, ['node1@localhost', 'node2@localhost', #{one_way => true}]}
        )
    ),
    time_out(Config, [{N2, N1}]),
    epmesh_world:until(fun() -> apart([[N1], [N2]]) end),
    assert_unreachable(Config, N1, N2),
    assert_unreachable(Config, N2, N1),
    ?assertEqual(ok, epmesh_world:call(Operator, {epmesh, fix_cables, []})),
    epmesh_world:until(fun() -> ping(N2, full(N1)) =:= pong end),
    ?assertEqual(true, meshed(Nodes)).

cut_invalidSides_isRefused(Config) ->
    Operator = operator(Config, [stock(Config, node1)]),
    ?assertMatch(
        {error, {bad_argument, <<"sides overlap", _/binary>>}},
        order(Operator, cut_cables, [[node1], [node1]])
    ),
    ?assertMatch(
        {error, {refused, <<"node node9@localhost is not known", _/binary>>}},
        order(Operator, cut_cables, [[node1], [node9]])
    ),
    Rows = epmesh_world:call(Operator, {epmesh, cables, []}),
    ?assertEqual([], [Row || {cut, _} = Row <- Rows]).

is_timing(Config) ->
    proplists:get_value(name, proplists:get_value(tc_group_properties, Config, [])) =:= timing.

%% Simulates a tick timeout outside the group `timing`: the first node of each pair disconnects from
%% the second, as it would after net_ticktime.
time_out(Config, Pairs) ->
    [
        begin
            assert_unreachable(Config, Node, Other),
            true = epmesh_world:call(Node, {erlang, disconnect_node, [full(Other)]})
        end
     || not is_timing(Config), {Node, Other} <- Pairs
    ].

assert_unreachable(Config, Node, Other) ->
    case is_timing(Config) of
        true ->
            ?assertEqual(pang, ping(Node, full(Other)));
        false ->
            Ask = {rpc, call, [full(Other), erlang, node, [], 3 * ?SHORT]},
            ?assertMatch({badrpc, _}, epmesh_world:call(Node, Ask))
    end.

%% An unmodified node. In the group timing it notices a cut within seconds.
stock(Config, Name) ->
    Quick = ["-kernel", "net_ticktime", "4", "-kernel", "net_setuptime", "3"],
    epmesh_world:node(?config(dir, Config), Name, #{
        port => ?config(port, Config),
        flags => ["-start_epmd", "false", "-setcookie", "epmesh"],
        args =>
            [Flag || is_timing(Config), Flag <- Quick] ++
                ["-kernel", "prevent_overlapping_partitions", "false"]
    }).

operator(Config, Nodes) ->
    Node = epmesh_world:node(?config(dir, Config), operator, #{
        port => ?config(port, Config),
        args => ["-pa", filename:join(code:lib_dir(epmdless), "ebin")]
    }),
    epmesh_world:until(fun() ->
        maps:get(link, epmesh_world:call(Node, {epmesh, info, []})) =:= up
    end),
    [epmesh_world:await_full_name(Node, full(Other)) || Other <- Nodes],
    Node.

order(Operator, Function, Args) ->
    epmesh_world:call(Operator, {epmdpxy, Function, Args}).

full(#{node := Full}) -> Full.

ping(Node, Other) ->
    epmesh_world:call(Node, {net_adm, ping, [Other]}).

apart(Islands) ->
    case [Seen || Seen <- lists:map(fun meshed/1, Islands), Seen =/= true] of
        [] -> true;
        Wrong -> Wrong
    end.

%% Whether each node sees all the others, and only them.
meshed(Nodes) ->
    Names = lists:sort([full(Node) || Node <- Nodes]),
    Seen = [
        lists:sort([full(Node) | epmesh_world:call(Node, {erlang, nodes, []})])
     || Node <- Nodes
    ],
    case lists:all(fun(See) -> See =:= Names end, Seen) of
        true -> true;
        false -> {seen, Seen}
    end.

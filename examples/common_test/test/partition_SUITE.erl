-module(partition_SUITE).
-export([all/0, groups/0, init_per_suite/1, end_per_suite/1, init_per_group/2, end_per_group/2]).
-export([slow_link/1, silent_partition/1]).

all() -> [{group, slow_network}, silent_partition].

groups() -> [{slow_network, [], [slow_link]}].

init_per_suite(Config) ->
    case os:getenv("EPMESH_OPERATOR_FILE") of
        false -> {skip, "needs epmesh run"};
        _ -> Config
    end.

end_per_suite(_Config) -> ok.

%% This process ends before the group's cases begin, so the rule cannot have "for => caller".
init_per_group(slow_network, Config) ->
    {ok, Rule, _} = epmesh:slow_cables("*", #{latency => 100, for => ever, with_id => true}),
    [{rule, Rule} | Config].

end_per_group(slow_network, Config) ->
    ok = epmesh:fix_rule(proplists:get_value(rule, Config)).

slow_link(_Config) ->
    A = start_node(a),
    {Micros, A} = timer:tc(erpc, call, [A, erlang, node, []]),
    true = Micros >= 200000.

silent_partition(_Config) ->
    B = start_node(b),
    true = monitor_node(B, true),
    {ok, []} = epmesh:cut_cables(B, "*", #{for => caller}),
    receive
        {nodedown, B} -> ok
    after 10000 -> ct:fail(still_connected)
    end.

%% Controlled over standard I/O, the node survives a cut from the test's own node.
start_node(Prefix) ->
    Name = peer:random_name(Prefix),
    {ok, _, Node} = peer:start_link(#{name => Name, host => "127.0.0.1", connection => standard_io}),
    pong = net_adm:ping(Node),
    Node.

-module(partition_SUITE).
-export([all/0, slow_link/1, silent_partition/1]).

all() -> [slow_link, silent_partition].

slow_link(_Config) ->
    A = start_node(a),
    {ok, []} = epmesh:slow_cables(node(), A, #{latency => 100, for => caller}),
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
start_node(Name) ->
    {ok, _, Node} = peer:start_link(#{name => Name, host => "127.0.0.1", connection => standard_io}),
    pong = net_adm:ping(Node),
    Node.

%% Keeps Mnesia or a quorum queue of RabbitMQ busy, and then checks that no node saw a nodedown and
%% that nothing was lost. The tuples for AMQP are the records of RabbitMQ's own client.
-module(load).

-export([mnesia/1, publish/0, round_trip/0, finish/0]).

-define(PAUSE_MS, 20).
-define(QUEUE, <<"q">>).

%% Writes rows in transactions on this node and another one.
-spec mnesia(node()) -> ok.
mnesia(Other) ->
    Both = [node(), Other],
    {[ok, ok], []} = rpc:multicall(Both, mnesia, start, []),
    {ok, [Other]} = mnesia:change_config(extra_db_nodes, [Other]),
    {atomic, ok} = mnesia:create_table(row, [{ram_copies, Both}]),
    Write = fun(N) ->
        Transaction = fun() -> mnesia:write({row, N, rand:bytes(4000)}) end,
        Node = lists:nth(N rem 2 + 1, Both),
        {atomic, ok} = rpc:call(Node, mnesia, sync_transaction, [Transaction])
    end,
    Check = fun(Count) ->
        {[Count, Count], []} = rpc:multicall(Both, mnesia, table_info, [row, size])
    end,
    start(fun() -> repeat(Write, Check) end).

%% Publishes numbered messages in this broker, each with a confirmation.
-spec publish() -> ok.
publish() ->
    start(fun() ->
        {ok, Parameters} = amqp_uri:parse("amqp://localhost"),
        {ok, Connection} = amqp_connection:start(Parameters),
        {ok, Channel} = amqp_connection:open_channel(Connection),
        amqp_channel:call(Channel, {'confirm.select', false}),
        Check = fun(Count) -> [N = take(Channel) || N <- lists:seq(1, Count)] end,
        repeat(fun(N) -> publish(Channel, N) end, Check)
    end).

publish(Channel, N) ->
    Message = {amqp_msg, rabbit_basic:properties([]), <<N:32, (rand:bytes(4000))/binary>>},
    ok = amqp_channel:call(Channel, {'basic.publish', 0, <<>>, ?QUEUE, false, false}, Message),
    true = amqp_channel:wait_for_confirms(Channel, 120).

take(Channel) ->
    {_, {amqp_msg, _, <<N:32, _/bits>>}} =
        amqp_channel:call(Channel, {'basic.get', 0, ?QUEUE, true}),
    N.

%% Fails unless all connected nodes answer.
-spec round_trip() -> ok.
round_trip() ->
    {_, []} = rpc:multicall(nodes(), erlang, node, [], 5000),
    ok.

%% Ends the load. The result is {whole, Writes, Resumptions}, or what went wrong.
-spec finish() -> term().
finish() ->
    Monitor = monitor(process, ?MODULE),
    ?MODULE ! finish,
    receive
        {'DOWN', Monitor, _, _, Result} -> Result
    end.

start(Load) ->
    true = register(?MODULE, spawn(Load)),
    ok.

repeat(Write, Check) ->
    true = group_leader(whereis(user), self()),
    Load = self(),
    _ = [spawn_link(Node, fun() -> watch(Load) end) || Node <- [node() | nodes()]],
    Count = write_until_finish(Write, 1),
    _ = Check(Count),
    exit({whole, Count, maps:get(resumptions, epmesh:info())}).

write_until_finish(Write, N) ->
    _ = Write(N),
    receive
        finish -> N;
        {nodedown, _, _} = Down -> error(Down)
    after ?PAUSE_MS -> write_until_finish(Write, N + 1)
    end.

watch(Load) ->
    ok = net_kernel:monitor_nodes(true),
    receive
        {nodedown, Node} -> Load ! {nodedown, node(), Node}
    end.
